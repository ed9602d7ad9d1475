patroni-restart: a supervisor restarts it at once
