"""Prints the changes that the guide's function yields, with the keys of Debezium's events."""
import json
import sys

from guide import follow
from pymysqlreplication.row_event import DeleteRowsEvent, WriteRowsEvent

for position, event in follow(sys.argv[1]):
    for row in event.rows:
        if isinstance(event, WriteRowsEvent):
            change = dict(op="c", before=None, after=row["values"])
        elif isinstance(event, DeleteRowsEvent):
            change = dict(op="d", before=row["values"], after=None)
        else:
            change = dict(op="u", before=row["before_values"], after=row["after_values"])
        print(json.dumps(dict(change, source=dict(table=event.table)), default=str), flush=True)
