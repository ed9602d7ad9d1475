"""Reads [{file, dynamic}] on stdin, and prints what Patroni's own code does with each, or null where it raises."""
import json
import logging
import sys
from types import SimpleNamespace

from patroni import global_config
from patroni.config import Config
from patroni.dcs import Cluster, ClusterConfig, Member, Status, SyncState
from patroni.postgresql.slots import SlotsHandler
from patroni.tags import Tags

logging.disable(logging.CRITICAL)
FOREIGN_SLOTS = {
    'backup': {'type': 'physical'},
    'feed': {'type': 'logical', 'database': 'shop', 'plugin': 'pgoutput'},
}
PROPERTIES = ('maximum_lag_on_failover', 'primary_start_timeout', 'is_synchronous_mode', 'use_slots')
TAGS = ('nofailover', 'failover_priority', 'nosync', 'nostream', 'noloadbalance', 'replicatefrom')


class Node(Tags):
    tags = None


def behaviour(file, dynamic):
    with open('/tmp/patroni.yml', 'w') as out:
        json.dump(file, out)
    config = Config('/tmp/patroni.yml')
    assert config.set_dynamic_configuration(json.loads(json.dumps(dynamic)))
    member = Member(1, 'db1', None, {})
    cluster = Cluster('1', ClusterConfig(1, dynamic, 1), None, Status.empty(), [member], None, SyncState.empty(), None, None)
    global_config.update(cluster)
    node = Node()
    node.tags = Tags._filter_tags(config.get('tags', {}))
    server = SimpleNamespace(name='db1', role='primary', can_advance_slots=True, major_version=170000,
                             mpp_handler=SimpleNamespace(ignore_replication_slot=lambda slot: False))
    handler = SimpleNamespace(_replication_slots=FOREIGN_SLOTS, _postgresql=server)
    slots = cluster.get_replication_slots(server, member)
    postgresql = config['postgresql']
    return {
        'slots': {name: [slot.get(key) for key in ('type', 'database', 'plugin')] for name, slot in slots.items()},
        'kept': [name for name in FOREIGN_SLOTS if SlotsHandler.ignore_replication_slot(handler, cluster, name)],
        'standby': global_config.is_standby_cluster and config['standby_cluster'],
        'settings': [config['ttl'], *(getattr(global_config, name) for name in PROPERTIES)],
        'postgresql': [postgresql.get('use_pg_rewind'), postgresql.get('proxy_address'),
                       postgresql['parameters']['wal_level'], postgresql['parameters'].get('work_mem')],
        'tags': [getattr(node, name) for name in TAGS],
    }


def attempt(case):
    try:
        return behaviour(**case)
    except Exception:
        return None


json.dump([attempt(case) for case in json.load(sys.stdin)], sys.stdout)
