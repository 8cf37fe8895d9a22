"""Runs one OpenStack service on loopback, with SQLite and without a message broker.

Usage: services.py SERVICE FOLDER PORT. FOLDER has SERVICE.conf, and gets the service's database.
"""
import os
import sqlite3
import sys

service, folder, port = sys.argv[1], sys.argv[2], int(sys.argv[3])
config = f"{folder}/{service}.conf"
sys.argv = [service, "--config-file", config]

HYPERVISORS = ["hypervisor-1", "hypervisor-2", "hypervisor-3"]

# The services write while another of their connections reads, which SQLite allows only with a write-ahead log.
for database in ["nova-api", "nova-cell0", "nova-cell1"] if service == "nova" else [service]:
    connection = sqlite3.connect(f"{folder}/{database}.db")
    connection.execute("PRAGMA journal_mode = WAL")
    connection.close()


def serve(application):
    """Serves one request at a time, because SQLite refuses a second writer."""
    from wsgiref.simple_server import WSGIServer, make_server

    WSGIServer.request_queue_size = 128
    make_server("127.0.0.1", port, application).serve_forever()


def keystone():
    from keystone.cmd.bootstrap import Bootstrapper
    from keystone.common.sql import upgrades
    from keystone.server import configure
    from keystone.server.flask import core

    # A process can load Keystone's backends only once, so a child fills the database.
    if os.fork() == 0:
        configure(config_files=[config])
        upgrades.offline_sync_database_to_version()
        first = Bootstrapper()
        first.admin_username = first.project_name = first.admin_role_name = "admin"
        first.admin_password = "test"
        first.service_name = "keystone"
        first.region_id = "RegionOne"
        first.public_url = first.internal_url = first.admin_url = f"http://127.0.0.1:{port}/v3"
        first.bootstrap()
        os._exit(0)
    if os.wait()[1] != 0:
        sys.exit(1)
    serve(core.initialize_application(name="public", config_files=[config]))


def placement():
    os.environ["OS_PLACEMENT_CONFIG_DIR"] = folder
    from placement import wsgi

    serve(wsgi.init_application())


def glance():
    from glance.cmd import api
    from glance.db.sqlalchemy import models
    from sqlalchemy import create_engine

    models.register_models(create_engine(f"sqlite:///{folder}/glance.db"))
    api.main()


def neutron():
    from datetime import datetime
    import json
    from uuid import uuid4

    from neutron import server
    from neutron.common.config import load_paste_app

    # Neutron shows descriptions only of the models that are loaded early, and `head` loads these too late.
    import neutron.db.models.securitygroup  # noqa: F401
    from neutron.db.migration.models import head
    from sqlalchemy import create_engine

    # Neutron's migrations do not run on SQLite, so the tables come from its models.
    engine = create_engine(f"sqlite:///{folder}/neutron.db")
    metadata = head.get_metadata()
    metadata.create_all(engine)
    # Neutron binds a port only on a host with a living agent. These agents are rows whose heartbeat never expires.
    never = datetime(2999, 1, 1)
    for host in HYPERVISORS:
        agent = dict(id=str(uuid4()), host=host, agent_type="Open vSwitch agent", binary="neutron-openvswitch-agent", topic="N/A")
        times = dict(created_at=never, started_at=never, heartbeat_timestamp=never)
        settings = json.dumps({"bridge_mappings": {}, "tunnel_types": ["vxlan"]})
        engine.execute(metadata.tables["agents"].insert().values(**agent, **times, configurations=settings))
    server.boot_server(lambda: serve(load_paste_app("neutron")))


def nova():
    """Runs all of Nova's services in one process, because the transport "fake" reaches no other."""
    import nova.monkey_patch  # noqa: F401
    from nova import config as settings, context, objects, service as services
    from nova.conductor import rpcapi
    from nova.db import migration
    from oslo_config import cfg
    from oslo_log import log
    from oslo_utils.uuidutils import generate_uuid

    objects.register_all()
    settings.parse_args(sys.argv)
    log.setup(cfg.CONF, "nova")
    migration.db_sync(database="api")
    admin = context.get_admin_context()
    cells = {}
    for name, uuid in [("cell0", objects.CellMapping.CELL0_UUID), ("cell1", generate_uuid())]:
        database = f"sqlite:///{folder}/nova-{name}.db"
        cells[name] = objects.CellMapping(admin, uuid=uuid, name=name, transport_url="fake:/", database_connection=database)
        cells[name].create()
        with context.target_cell(admin, cells[name]) as cell:
            migration.db_sync(context=cell)
    services.Service.create(binary="nova-conductor", topic=rpcapi.RPC_TOPIC).start()
    for host in HYPERVISORS:
        services.Service.create(host=host, binary="nova-compute", topic="compute").start()
    objects.host_mapping.discover_hosts(admin)
    services.Service.create(binary="nova-scheduler", topic="scheduler").start()
    api = services.WSGIService("osapi_compute")
    api.start()
    api.wait()


def cinder():
    """Runs all of Cinder's services in one process. Its volumes have no data."""
    import eventlet

    eventlet.monkey_patch()
    from cinder import objects

    objects.register_all()
    from cinder import rpc, service as services
    from cinder.common import config as _options  # noqa: F401
    from cinder.db import migration
    from cinder.tests.fake_driver import FakeLoggingVolumeDriver
    from oslo_config import cfg
    from oslo_log import log

    FakeLoggingVolumeDriver.clone_image = lambda *_arguments: (None, True)
    cfg.CONF(sys.argv[1:], project="cinder")
    log.setup(cfg.CONF, "cinder")
    migration.db_sync()
    rpc.init(cfg.CONF)
    services.Service.create(host="storage@fake", service_name="fake", binary="cinder-volume", coordination=True).start()
    services.Service.create(binary="cinder-scheduler").start()
    services.WSGIService("osapi_volume").start()
    eventlet.Event().wait()


{run.__name__: run for run in [keystone, placement, glance, neutron, nova, cinder]}[service]()
