"""A Django site: POST /NAME creates a group, and GET / lists the groups."""
from datetime import date, datetime, timezone
from wsgiref.simple_server import make_server
from zoneinfo import ZoneInfo

from django.core.wsgi import get_wsgi_application

application = get_wsgi_application()

from django.contrib.auth.models import Group, User
from django.db.models.functions import TruncDate
from django.http import JsonResponse
from django.test import TestCase
from django.urls import path


def create(request, name):
    return JsonResponse({"id": Group.objects.create(name=name).id}, status=201)


def names(request):
    return JsonResponse(list(Group.objects.values_list("name", flat=True)), safe=False)


urlpatterns = [path("", names), path("<name>", create)]


class TimeZones(TestCase):
    def test_the_server_converts_to_a_named_zone(self):
        User.objects.create(date_joined=datetime(2026, 7, 1, 22, 30, tzinfo=timezone.utc))
        day = TruncDate("date_joined", tzinfo=ZoneInfo("Europe/Berlin"))
        self.assertEqual(User.objects.annotate(day=day).get().day, date(2026, 7, 2))


def serve(port):
    make_server("127.0.0.1", port, application).serve_forever()
