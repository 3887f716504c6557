"""moto's server, corrected in three places where it differs from AWS."""

from typing import Any

from moto.ec2.models.instances import Instance
from moto.route53.responses import Route53
from moto.s3.models import FakeDeleteMarker
from moto.server import main

get_bool_param = Route53._get_bool_param
terminate = Instance.terminate


def infer_private_zone(self: Route53, name: str, *default: Any) -> Any:
    """A hosted zone that is created with a VPC is private."""
    if name == "HostedZoneConfig.PrivateZone" and self._get_param("VPC.VPCId"):
        return True
    return get_bool_param(self, name, *default)


def terminate_and_detach(self: Instance) -> Any:
    """A terminated instance releases its network interfaces."""
    previous_state = terminate(self)
    for interface in self.nics.values():
        interface.attachment_id = None
    return previous_state


if __name__ == "__main__":
    Route53._get_bool_param = infer_private_zone
    Instance.terminate = terminate_and_detach
    FakeDeleteMarker.dispose = lambda _: None  # without it, emptying a versioned bucket fails
    main()
