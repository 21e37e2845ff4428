"""NexusD as the broker and the result backend of Celery. Importing this package registers `nexusd://` with kombu."""

from kombu.transport import TRANSPORT_ALIASES

for _scheme in ("nexusd", "nexusds"):
    TRANSPORT_ALIASES.setdefault(_scheme, "nexusd.celery.transport:Transport")

NO_SERIALIZER = (None, None, "application/x-nexusd")
"""The value of the entry point through which kombu imports this package. It has neither an encoder nor a decoder."""
