"""The control API, with one method for each operation of the HTTP API."""

from .chaos import ChaosApi
from .cluster import ClusterApi
from .delivery import DeliveryApi
from .diagnosis import DiagnosisApi
from .faults import FaultsApi
from .groups import GroupsApi
from .plain import PlainApi
from .records import RecordsApi
from .security import SecurityApi
from .snapshots import SnapshotsApi
from .topics import TopicsApi


class ControlApi(
    ChaosApi,
    ClusterApi,
    DeliveryApi,
    DiagnosisApi,
    FaultsApi,
    GroupsApi,
    RecordsApi,
    SecurityApi,
    SnapshotsApi,
    TopicsApi,
    PlainApi,
):
    """Every method raises an `OttlaError` if it fails. Durations are seconds or a timedelta."""
