"""Writes through PyMySQL. See ../clients.ts for the input and output."""

import itertools
import os
import threading
import time

import pymysql

VERIFIED = {"ssl_ca": os.environ["CA_FILE"], "ssl_verify_cert": True, "ssl_verify_identity": True}
SETTINGS = {
    "default": {},
    "plain": {"ssl_disabled": True},
    "transactions": VERIFIED,
    "recommended": {
        **VERIFIED,
        "connect_timeout": 2,
        "read_timeout": 5,
        "write_timeout": 5,
    },
}


def report(*fields):
    os.write(1, ("\t".join(map(str, fields)) + "\n").encode())


def write(client, settings, port, user, password):
    login = {"host": os.environ["DB_HOST"], "port": int(port), "user": user, "password": password}
    autocommit = settings != "transactions"
    connection = None
    for n in itertools.count(1):
        try:
            if connection is None or not connection.open:
                connection = pymysql.connect(
                    **login, database="app", autocommit=autocommit, **SETTINGS[settings]
                )
            with connection.cursor() as cursor:
                cursor.execute("INSERT INTO w VALUES (%s, %s)", (int(client), n))
            if not autocommit:
                connection.commit()
            report(client, "ok", n)
        except Exception as error:
            report(client, "error", repr(error))
            if settings == "recommended" and connection is not None and connection.open:
                connection.close()
        time.sleep(0.2)


for line in os.environ["CLIENTS"].split("\n"):
    threading.Thread(target=write, args=line.split("\t")).start()
