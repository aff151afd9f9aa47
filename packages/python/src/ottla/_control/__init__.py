"""The control API, with one method for each operation of the HTTP API."""

from .browse import BrowseApi
from .chaos import ChaosApi
from .cluster import ClusterApi
from .configs import ConfigsApi
from .delivery import DeliveryApi
from .diagnosis import DiagnosisApi
from .faults import FaultsApi
from .groups import GroupsApi
from .kdc import KdcApi
from .records import RecordsApi
from .schemas import SchemasApi
from .security import SecurityApi
from .snapshots import SnapshotsApi
from .topics import TopicsApi
from .transactions import TransactionsApi


class ControlApi(
    BrowseApi,
    ChaosApi,
    ClusterApi,
    ConfigsApi,
    DeliveryApi,
    DiagnosisApi,
    FaultsApi,
    GroupsApi,
    KdcApi,
    RecordsApi,
    SchemasApi,
    SecurityApi,
    SnapshotsApi,
    TopicsApi,
    TransactionsApi,
):
    """Every method raises an `OttlaError` if it fails. Durations are seconds or a timedelta."""
