# HAProxy runs beside the applications.
--site apps: haproxy
