no-lag-limit: Reports may be an hour old.
no-watchdog: "The hosts have none: see the ticket `OPS-12`."
