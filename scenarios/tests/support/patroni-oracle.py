"""Reads [{text, env}] on stdin, and prints what Patroni's own code makes of each as the first node of a cluster."""
import copy
import json
import logging
import os
import sys

from patroni import global_config
from patroni.config import Config
from patroni.dcs import dcs_modules
from patroni.postgresql.validator import recovery_parameters
from patroni.tags import Tags

logging.disable(logging.CRITICAL)
NUMBERS = ('maximum_lag_on_failover', 'maximum_lag_on_syncnode', 'max_timelines_history', 'member_slots_ttl',
           'primary_start_timeout', 'primary_stop_timeout', 'synchronous_node_count')
TAGS = ('nofailover', 'failover_priority', 'nosync', 'nostream', 'noloadbalance')
DCS = [module.rpartition('.')[2] for module in dcs_modules()]


class Node(Tags):
    tags = None


def effective(text, env):
    with open('/tmp/patroni.yml', 'w') as file:
        file.write(text)
    os.environ.update(env)  # Config removes what it reads.
    config = Config('/tmp/patroni.yml')
    stored = json.loads(json.dumps(config['bootstrap']['dcs']))
    assert config.set_dynamic_configuration(copy.deepcopy(stored)), text
    global_config.update(None, stored)
    node = Node()
    node.tags = Tags._filter_tags(config.get('tags', {}))
    postgresql = config['postgresql']
    return {
        'stored': stored,
        'name': config['name'],
        'dcs': next(name for name in DCS if name in config),
        'dynamic': {
            **{name: config[name] for name in ('ttl', 'loop_wait', 'retry_timeout')},
            **{name: getattr(global_config, name) for name in NUMBERS},
            **{name: global_config.check_mode(name)
               for name in ('failsafe_mode', 'check_timeline', 'pause', 'synchronous_mode_strict')},
            'synchronous_mode': global_config.is_synchronous_mode and (
                'quorum' if global_config.is_quorum_commit_mode else True),
            'postgresql': {'use_slots': global_config.use_slots},
        },
        'rewinds': bool(postgresql.get('use_pg_rewind')),
        'parameters': {name.lower(): value for name, value in postgresql['parameters'].items()
                       if name not in recovery_parameters},
        'tags': {name: getattr(node, name) for name in TAGS},
    }


json.dump([effective(**case) for case in json.load(sys.stdin)], sys.stdout)
