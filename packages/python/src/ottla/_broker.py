"""Starts and stops a broker or a cluster. `Broker` and `AsyncBroker` are both here, as each returns the other."""

import functools
from collections.abc import Callable, Coroutine, Iterable, Mapping, Sequence
from typing import Any

from ._acls import AclRules, encode_acls
from ._aio import AsyncControlApi
from ._client_configs import ClientSettings
from ._control import ControlApi
from ._conversions import Duration, Settings, decode, duration_ms, exact_settings, to_json, without_none
from ._counterpart import awaitable
from ._errors import OttlaError, StartError
from ._event_loop import run_in_thread
from ._http import ControlPort
from ._options import FilePath, NewTopic, encode_path, encode_snapshot, encode_texts, encode_topics, encode_users
from ._process import BrokerProcess
from ._remote import Found, find_broker
from ._schemas import NewSchema, encode_schemas
from .models import ExportedSnapshot, KerberosFiles

__tracebackhide__ = True


class Broker(ControlApi):
    """A broker or a cluster. `start` runs one in a child process that never outlives this one. See also `connect`."""

    def __init__(self, process: BrokerProcess | Found, users: Mapping[str, str]) -> None:
        self._process: BrokerProcess | None = None
        if isinstance(process, BrokerProcess):
            self._process, ready = process, process.ready
            port = ControlPort(ready["controlUrl"], f"Bearer {ready['controlToken']}", process=process)
        else:
            port, ready = process
        super().__init__(port)
        client = ready["client"]
        # The broker decides who the first user is, because a project file may have users too.
        if (password := client.get("password") or users.get(client["username"])) is not None:
            users = {client["username"]: password, **users}
        self.bootstrap_servers: str = ready["bootstrapServers"]
        """The addresses of all brokers, separated by commas."""
        self.addresses: dict[int, str] = {broker["nodeId"]: broker["address"] for broker in ready["brokers"]}
        """The address of each broker, by its node ID."""
        self.http_url: str | None = ready["httpUrl"]
        """The URL of the web console and the HTTP API, unless `config` turns them off."""
        self.schema_registry_url: str | None = ready["schemaRegistryUrl"]
        """The URL for the `schema.registry.url` of a serializer, unless the registry is off."""
        self.cluster_id: str = ready["clusterId"]
        self.version: str = ready["version"]
        self.pid: int = ready["pid"]
        self.metrics_port: int | None = ready["metricsPort"]
        self.ca_certificate: str | None = client["caCertificate"]
        """The certificate that TLS clients must trust, in PEM format."""
        self.ca_file: str | None = client["caFile"]
        """A file that holds `ca_certificate` while the broker runs."""
        self.kerberos: KerberosFiles | None = decode(KerberosFiles, ready.get("kerberos"))
        """The realm and the files of the test KDC, if the broker was started with `kerberos=True`."""
        self.oidc_token_url: str | None = ready.get("oidcTokenUrl")
        """The URL of the token endpoint, if the broker was started with `oidc=True`."""
        self._client_settings = ClientSettings(
            self.bootstrap_servers,
            client["securityProtocol"],
            client["saslMechanism"],
            self.ca_certificate,
            users,
            self._scram_logins,
            self.kerberos,
        )

    @staticmethod
    def start(
        *,
        # "npm run generate" writes the next lines from the table of start options.
        brokers: int | None = None,
        port: int = 0,
        host: str | None = None,
        config: Settings | None = None,
        data_dir: FilePath | None = None,
        metrics_port: int | None = None,
        ephemeral: bool | None = None,
        release_version: str | None = None,
        topics: Iterable[str | NewTopic] | None = None,
        project: FilePath | None = None,
        emulate: str | None = None,
        shortcuts: bool | None = None,
        schema_registry: bool | None = None,
        registry_port: int | None = None,
        schemas: Mapping[str, NewSchema] | None = None,
        schema_export: FilePath | None = None,
        schema_dir: FilePath | None = None,
        schema_dirs: Iterable[FilePath] | None = None,
        schema_import_dirs: Iterable[FilePath] | None = None,
        schema_excludes: Iterable[str] | None = None,
        from_snapshot: ExportedSnapshot | FilePath | None = None,
        tls: bool | None = None,
        users: Mapping[str, str] | None = None,
        kerberos: bool | None = None,
        aws_iam: bool | None = None,
        oidc: bool | None = None,
        acl: bool | None = None,
        acls: AclRules | None = None,
        log_level: str | None = None,
        start_timeout: Duration = 120,
    ) -> Broker:
        """Returns when the broker serves, or raises a `StartError`. Use the result in a `with` block, or call `stop`.

        Args:
            brokers: Starts a cluster with IDs from 1. Only the brokers of a cluster, even of one, can be killed and
                restarted.
            port: The port, from which those of a cluster count up. The default is 0, which takes free ports.
            host: The address to listen on. Defaults to `127.0.0.1` and `::1`.
            config: Broker settings under their Kafka names, such as `num.partitions`. An unknown name or an invalid
                value makes the start fail.
            data_dir: Keeps the data in a directory instead of in memory. An empty directory is formatted.
            metrics_port: Serves `/metrics`, `/healthz` and `/readyz` over HTTP on this port of `127.0.0.1`. Pass 0
                to pick a free port, and read it from the broker's `metrics_port`. By default, no HTTP server is
                started.
            ephemeral: Whether the data is only in memory. That is the default without `data_dir`.
            release_version: The Apache Kafka release whose feature levels new data gets, such as `4.4`. An
                ephemeral broker defaults to the newest release. A `data_dir` defaults to `4.3`, so that Apache Kafka
                4.3 can take it over. The start fails if `data_dir` already has the levels of another release;
                `kafka-features.sh upgrade` raises those.
            topics: Topics to create before the start completes.
            project: Reads an ottla.yaml file. The other options take precedence, and the file's port and storage do
                not apply.
            emulate: The Apache Kafka release whose API versions, features, defaults and validation clients see,
                from `2.8` to `4.4`. A patch number, as in `3.9.1`, is ignored. Unlike `release_version`, it does not
                affect the format of the data.
            shortcuts: Whether the broker spares clients the waits and transient errors of Apache Kafka. Defaults to
                the variable OTTLA_SHORTCUTS, or else to `true`. `false` is a stress test; the variable can also be
                `minimal`, which leaves out the rare errors.
            schema_registry: Whether `schema_registry_url` serves the schema registry. By default it does if the
                broker listens on loopback. `true` serves it on any `host`, and `false` also turns off the methods that
                need it.
            registry_port: Also serves the schema registry on this port, such as 8081, with the same TLS and logins
                as the Kafka port. Pass 0 to pick a free port, and read it from `schema_registry_url`.
            schemas: Schemas by subject, which are registered before the topics' `records` are written. A schema
                that imports or names another one gets that reference without listing it. The start fails if one is
                invalid or incompatible.
            schema_export: The path of a file from `ottla schemas export`. Its subjects, ids and settings are loaded
                before other schemas.
            schema_dir: A folder whose .avsc, .proto and JSON Schema files are registered with their imports.
                `orders-value.avsc` gets the subject `orders-value`, and a file that is not named after a topic's key or
                value gets its path in the folder.
            schema_dirs: The folders to load like `schema_dir`, and after it. Either option replaces both of a
                project file.
            schema_import_dirs: The folders whose files are registered only if another schema imports or names them.
            schema_excludes: The globs of the files and subfolders to leave out of the schema folders, such as
                `*.example.json`.
            from_snapshot: Starts as a copy of a snapshot, with the same topics, configs, records, offsets and
                committed group offsets. `reset()` returns to it. Its topics replace those of the same name in `topics`.
                A `data_dir` must be new. A snapshot has no feature levels, so the copy gets those of `release_version`.
            tls: Encrypts all connections, with a certificate from a generated CA.
            users: Requires a SASL login. It maps names to passwords.
            kerberos: Starts a KDC for tests on loopback, so that `users` can also log in with SASL GSSAPI. The
                broker's `kerberos` names the files that clients need.
            aws_iam: Also accepts Amazon MSK's IAM logins, with each of `users` as an access key ID and secret.
            oidc: Issues tokens for tests at `oidc_token_url`, and accepts them. The `users` are the clients.
            acl: Enforces ACLs. The first of `users` is a super user, and the others can do nothing until an ACL
                allows it.
            acls: ACLs to add before any client is served. It needs `acl` or `authorizer.class.name`. Other ACLs in
                `data_dir` remain, and `reset()` changes no ACL.
            log_level: The level of the lines that `log` returns, such as "debug".
            start_timeout: The time limit for the start.
        """
        # End of the generated code.
        if ephemeral is None:
            ephemeral = data_dir is None
        try:
            options = {
                # "npm run generate" writes the next lines from the table of start options.
                "brokers": brokers,
                "port": port,
                "host": host,
                "config": exact_settings(config),
                "dataDir": encode_path(data_dir),
                "metricsPort": metrics_port,
                "ephemeral": ephemeral,
                "releaseVersion": release_version,
                "topics": encode_topics(topics),
                "project": encode_path(project),
                "emulate": emulate,
                "shortcuts": shortcuts,
                "schemaRegistry": schema_registry,
                "registryPort": registry_port,
                "schemas": encode_schemas(schemas),
                "schemaExport": encode_path(schema_export),
                "schemaDir": encode_path(schema_dir),
                "schemaDirs": encode_texts(schema_dirs),
                "schemaImportDirs": encode_texts(schema_import_dirs),
                "schemaExcludes": encode_texts(schema_excludes),
                "from": encode_snapshot(from_snapshot),
                "tls": tls,
                "users": encode_users(users),
                "kerberos": kerberos,
                "awsIam": aws_iam,
                "oidc": oidc,
                "acl": acl,
                "acls": None if acls is None else encode_acls(acls),
                # End of the generated code.
            }
            line = to_json(without_none(options), "An option").encode()
            timeout = (duration_ms("start_timeout", start_timeout) or 0) / 1000
        except OttlaError as error:
            raise StartError("OTTLA_INVALID_OPTION", error.message) from None
        return Broker(BrokerProcess(line, log_level=log_level, timeout=timeout), dict(users or {}))

    @staticmethod
    def connect(
        bootstrap: str | Sequence[str] | None = None,
        *,
        tls: bool = False,
        ca: str | None = None,
        username: str | None = None,
        password: str | None = None,
    ) -> Broker:
        """Returns a broker that is already running. `stop` leaves it running, and `log` is empty.

        Args:
            bootstrap: Addresses as host:port or HTTP URLs. Inside `ottla run`, it defaults to that broker.
            tls: Uses TLS. It is implied by `ca` and by an https URL.
            ca: The certificates to trust, as PEM text. They default to those of the system.
            username: A PLAIN or SCRAM user, whose ACLs then apply to every call.
            password: The password of that user.
        """
        return Broker(find_broker(bootstrap, tls=tls, ca=ca, username=username, password=password), {})

    @property
    def aio(self) -> AsyncBroker:
        """The same broker, with coroutines as methods."""
        return AsyncBroker(self)

    @property
    def running(self) -> bool:
        if self._process is not None:
            return self._process.running
        try:
            self._port.request("GET", "")
        except OttlaError:
            return False
        return True

    def confluent_kafka_config(
        self, settings: Mapping[str, Any] | None = None, *, user: str | None = None, kerberos: bool = False
    ) -> dict[str, Any]:
        """Returns the settings of a confluent-kafka client, with `settings` added. `user` defaults to the first.

        With `kerberos`, it logs in with GSSAPI, as the user of `kerberos_environment`.
        """
        return {**self._client_settings.for_librdkafka(user, kerberos), **(settings or {})}

    def kafka_python_config(self, *, user: str | None = None, kerberos: bool = False) -> dict[str, Any]:
        """Returns the keyword arguments of a kafka-python client. `user` defaults to the first.

        With `kerberos`, it logs in with GSSAPI, as the user of `kerberos_environment`.
        """
        return self._client_settings.as_keywords(user, kerberos)

    def aiokafka_config(self, *, user: str | None = None, kerberos: bool = False) -> dict[str, Any]:
        """Returns the keyword arguments of an aiokafka client. `user` defaults to the first.

        With `kerberos`, it logs in with GSSAPI, as the user of `kerberos_environment`.
        """
        return self._client_settings.as_keywords(user, kerberos)

    def kerberos_environment(self, *, user: str | None = None) -> dict[str, str]:
        """Returns the variables with which MIT Kerberos logs in without `kinit`. `user` defaults to the first.

        They must be in the environment of a GSSAPI client for as long as it runs.
        """
        return self._client_settings.kerberos_environment(user)

    def schema_registry_config(self, *, user: str | None = None) -> dict[str, Any]:
        """Returns the settings of confluent-kafka's SchemaRegistryClient. `user` defaults to the first."""
        if self.schema_registry_url is None:
            raise OttlaError("OTTLA_NOT_ENABLED", "The schema registry is off. Start with schema_registry=True.")
        return self._client_settings.for_schema_registry(self.schema_registry_url, self.ca_file, user)

    def log(self) -> list[str]:
        """Returns the last 1,000 lines of the broker's log."""
        return self._process.log() if self._process else []

    def stop(self) -> None:
        """Stops a broker from `start`, and returns when its process has ended. Further calls have no effect."""
        if self._process is not None:
            self._process.stop()

    def __enter__(self) -> Broker:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def __repr__(self) -> str:
        return f"<Broker {self.bootstrap_servers}>"


def _with_async_broker[**Arguments](
    start: Callable[Arguments, Broker],
) -> Callable[Arguments, Coroutine[Any, Any, AsyncBroker]]:
    @functools.wraps(start)
    async def call(*args: Arguments.args, **kwargs: Arguments.kwargs) -> AsyncBroker:
        return AsyncBroker(await run_in_thread(lambda: start(*args, **kwargs), discard=Broker.stop))

    return call


class AsyncBroker(AsyncControlApi[Broker]):
    """A `Broker` with coroutines as methods. Get one from `await AsyncBroker.start()`, or from `Broker.aio`."""

    def __init__(self, sync: Broker) -> None:
        super().__init__(sync)
        self.bootstrap_servers = sync.bootstrap_servers
        self.addresses = sync.addresses
        self.http_url = sync.http_url
        self.schema_registry_url = sync.schema_registry_url
        self.cluster_id = sync.cluster_id
        self.version = sync.version
        self.pid = sync.pid
        self.metrics_port = sync.metrics_port
        self.ca_certificate = sync.ca_certificate
        self.ca_file = sync.ca_file
        self.kerberos = sync.kerberos
        self.oidc_token_url = sync.oidc_token_url
        self.kerberos_environment = sync.kerberos_environment
        self.confluent_kafka_config = sync.confluent_kafka_config
        self.kafka_python_config = sync.kafka_python_config
        self.aiokafka_config = sync.aiokafka_config
        self.schema_registry_config = sync.schema_registry_config
        self.log = sync.log

    @property
    def running(self) -> bool:
        return self.sync.running

    @property
    def timeout(self) -> Duration:
        return self.sync.timeout

    @timeout.setter
    def timeout(self, timeout: Duration) -> None:
        self.sync.timeout = timeout

    start = staticmethod(_with_async_broker(Broker.start))
    connect = staticmethod(_with_async_broker(Broker.connect))
    stop = awaitable(Broker.stop)

    async def __aenter__(self) -> AsyncBroker:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.stop()

    def __repr__(self) -> str:
        return f"<AsyncBroker {self.bootstrap_servers}>"
