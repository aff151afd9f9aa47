"""Finds the active controller and the leader of a partition."""

from .._errors import OttlaError
from .plain import PlainApi

__tracebackhide__ = True


class ClusterApi(PlainApi):
    def controller_id(self) -> int | None:
        """Returns the ID of the active controller, or None if there is none."""
        return self.cluster().active_controller

    def leader_of(self, topic: str, partition: int = 0) -> int | None:
        """Returns the ID of the partition's leader, or None if it has none."""
        for state in self.partitions():
            if (state.topic, state.partition) == (topic, partition):
                return state.leader
        raise OttlaError("OTTLA_NOT_FOUND", f'Partition {partition} of topic "{topic}" does not exist.')
