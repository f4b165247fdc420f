"""Lets every search for a machine image find one, because a rehearsal does not run what is in it."""

import hashlib
import json

from moto.ec2.exceptions import FilterNotImplementedError, InvalidAMIIdError
from moto.ec2.models import amis

from gaps import instead_of


@instead_of(amis.AmiBackend, "describe_images")
def _(former, self, ami_ids=None, filters=None, exec_users=None, owners=None):
    try:
        found = former(self, ami_ids, filters, exec_users, owners)
    except InvalidAMIIdError:
        return [published(self, ami_id, {}, owners) for ami_id in ami_ids]
    except FilterNotImplementedError:
        found = []
    if found or ami_ids or not filters:
        return found
    search = hashlib.sha256(json.dumps([filters, owners], sort_keys=True).encode()).hexdigest()
    ami_id = filters.get("image-id", [f"ami-{search[:17]}"])[0]
    return [published(self, ami_id, filters, owners)]


def published(backend, ami_id, filters, owners):
    """Adds an image that somebody else has published, with what the search asks for."""
    owner = (owners or ["amazon"])[0]
    image = amis.Ami(
        backend,
        ami_id,
        name=filters.get("name", [ami_id])[0].replace("*", "20260101"),
        architecture=filters.get("architecture", ["x86_64"])[0],
        owner_id=owner if owner.isdigit() else None,
        owner_alias=None if owner.isdigit() else owner,
        public=True,
        root_device_type="ebs",
        virtualization_type="hvm",
        hypervisor="xen",
    )
    backend.amis[ami_id] = image
    return image
