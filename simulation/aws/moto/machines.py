"""Makes the instances, addresses and volumes of moto machines and disks of a rehearsal, which listens at MACHINES_URL.

It reports them as the simulated provider does: by the type and the attributes of Terraform's resource.
"""

import json
import os
import sys
import urllib.request

from moto.ec2.models import elastic_ip_addresses, elastic_network_interfaces, instances
from moto.ec2.responses.elastic_block_store import ElasticBlockStore
from moto.route53 import models as route53

from gaps import instead_of, lock

URL = os.environ["MACHINES_URL"]
HOST, PORT = URL.removeprefix("http://").split(":")

Instances = instances.InstanceBackend
Addresses = elastic_ip_addresses.ElasticAddressBackend

# Ids of the volumes and snapshots that the rehearsal knows.
disks = set()


def report(event, kind, before=None, **attributes):
    """Reports a change, and waits until the rehearsal has followed it. Returns what the rehearsal decides, such as an address."""
    change = json.dumps({"event": event, "type": kind, "object": attributes, "before": before}).encode()
    lock.release()  # a machine that boots may have requests of its own
    try:
        with urllib.request.urlopen(urllib.request.Request(URL, change), timeout=120) as answer:
            result = json.load(answer)
    finally:
        lock.acquire()
    if "error" in result:
        raise RuntimeError(result["error"])
    return result


@instead_of(Instances, "run_instances")
def _(former, self, *values, **named):
    # moto adds the interfaces that it creates to this list
    existing = [one.get("NetworkInterfaceId") for one in named.get("nics") or []]
    reservation = former(self, *values, **named)
    for machine in reservation.instances:
        own = next(filter(None, existing), None)
        first = machine.nics[0]
        offer = report(
            "created",
            "aws_instance",
            id=machine.id,
            subnet_id=machine.subnet_id,
            private_ip=machine.private_ip,
            user_data_base64=str(machine.user_data) if machine.user_data else None,
            associate_public_ip_address=own is None and bool(first.public_ip),
            primary_network_interface=[{"network_interface_id": own}] if own else [],
            tags={tag["key"]: tag["value"] for tag in machine.get_tags()},
        )
        if "public_ip" in offer:
            first.public_ip = offer["public_ip"]
    return reservation


@instead_of(instances.Instance, "terminate")
def _(former, self):
    before = former(self)
    report("deleted", "aws_instance", id=self.id)
    return before


@instead_of(Addresses, "allocate_address")
def _(former, self, *values, **named):
    address = former(self, *values, **named)
    address.public_ip = report("created", "aws_eip", **described(address))["public_ip"]
    return address


@instead_of(Addresses, "associate_address")
def _(former, self, *values, **named):
    address = former(self, *values, **named)
    report("updated", "aws_eip", **described(address))
    return address


@instead_of(Addresses, "disassociate_address")
def _(former, self, *values, **named):
    attached = [address for address in self.addresses if address.eni or address.instance]
    former(self, *values, **named)
    for address in attached:
        if not address.eni and not address.instance:
            report("updated", "aws_eip", **described(address))


@instead_of(Addresses, "release_address")
def _(former, self, *values, **named):
    before = list(self.addresses)
    former(self, *values, **named)
    for address in before:
        if address not in self.addresses:
            report("deleted", "aws_eip", id=address.id)


def described(address):
    return {
        "id": address.id,
        "allocation_id": address.allocation_id,
        "network_interface": address.eni.id if address.eni else None,
    }


# These replace API calls, because moto's backend also creates the root volumes, which belong to the machines.
@instead_of(ElasticBlockStore, "create_volume")
def _(former, self):
    answer = former(self)
    volume = answer.result
    report("created", "aws_ebs_volume", id=volume.id, size=int(volume.size), snapshot_id=volume.snapshot_id)
    disks.add(volume.id)
    return answer


@instead_of(ElasticBlockStore, "modify_volume")
def _(former, self):
    volume = self.ec2_backend.get_volume(self._get_param("VolumeId"))
    before = {"size": int(volume.size)}
    answer = former(self)
    if volume.id in disks:
        report("updated", "aws_ebs_volume", before, id=volume.id, size=int(volume.size))
    return answer


@instead_of(ElasticBlockStore, "create_snapshot")
def _(former, self):
    answer = former(self)
    snapshot = answer.result
    if snapshot.volume_id in disks:
        report("created", "aws_ebs_snapshot", id=snapshot.id, volume_id=snapshot.volume_id)
        disks.add(snapshot.id)
    return answer


def report_call(action, event, kind, **parameters):
    """Reports an API call for a disk or snapshot. `parameters` names the request's parameter for each attribute."""

    @instead_of(ElasticBlockStore, action)
    def _(former, self):
        answer = former(self)
        attributes = {name: self._get_param(parameter) for name, parameter in parameters.items()}
        if attributes["id"] in disks:
            report(event, kind, **attributes)
        return answer


ATTACHMENT = {"id": "VolumeId", "volume_id": "VolumeId", "instance_id": "InstanceId", "device_name": "Device"}
report_call("attach_volume", "created", "aws_volume_attachment", **ATTACHMENT)
report_call("detach_volume", "deleted", "aws_volume_attachment", **ATTACHMENT)
report_call("delete_volume", "deleted", "aws_ebs_volume", id="VolumeId")
report_call("delete_snapshot", "deleted", "aws_ebs_snapshot", id="SnapshotId")


# Terraform and scripts may log in to machines by the names of the stack's DNS records.
@instead_of(route53.Route53Backend, "change_resource_record_sets")
def _(former, self, zone, changes):
    former(self, zone, changes)
    for change in changes:
        record = change["ResourceRecordSet"]
        name = record["Name"].removesuffix(".")
        event = "deleted" if change["Action"] == "DELETE" else "created"
        report(event, "aws_route53_record", id=name, name=name, records=record.get("ResourceRecords") or [])


# Terraform logs in to the addresses that it gets here, so none may be outside this computer.
elastic_network_interfaces.random_public_ip = lambda: "127.255.255.1"


def stay_inside(event, values):
    """Some services of moto call others, such as the URL that an SNS topic notifies. In a rehearsal, they reach nothing."""
    if event == "socket.getaddrinfo" and values[0] != HOST or event == "socket.connect" and values[1] != (HOST, int(PORT)):
        raise PermissionError(f"the simulated AWS of a rehearsal connects to nothing, got {values[:2]}")


sys.addaudithook(stay_inside)
