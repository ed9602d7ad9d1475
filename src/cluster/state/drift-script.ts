import { pythonCommand } from '../../infra/remote/kube/relay.js';
import { OWN_LINE } from '../../core/command-failure.js';

/**
 * Runs the program in its first argument as each Patroni of this machine runs: with its user, Python, directory and
 * environment. It ends with the first that gives an answer, which is exit code 0 or 1.
 */
const AS_PATRONI = String.raw`
import glob, os, re, sys
def read(path): return os.fsdecode(open(path, "rb").read())
def ids(process, key): return [int(n) for n in "".join(re.findall("(?m)^" + key + ":(.*)", read(process + "/status"))).split()]
for process in sorted(glob.glob("/proc/[0-9]*"), key=lambda path: -len(glob.glob(path + "/task/*"))):  # As PID 1, Patroni only forks.
    try:
        words = [word for word in read(process + "/cmdline").split("\0") if not word.startswith("-")] + ["", ""]
        if "python" not in words[0] or not re.fullmatch(r"(.*/)?patroni(\.py|.__main__(\.py)?)?", words[1]): continue
        if len(ids(process, "NSpid")) != len(ids("/proc/self", "NSpid")): continue  # in a container
    except OSError: continue
    if os.fork() == 0:
        try:
            if os.getuid() == 0 and ids(process, "Uid")[0] != 0:
                os.setgroups(ids(process, "Groups")); os.setgid(ids(process, "Gid")[0]); os.setuid(ids(process, "Uid")[0])
            os.chdir(process + "/cwd")
            env = dict(re.findall("([^=\0]+)=([^\0]*)", read(process + "/environ")))
            os.execvpe(words[0], [words[0], "-B", "-c", sys.argv[1], process] + words[1:3] + sys.argv[2:], env)
        except OSError as error: print(error, file=sys.stderr, flush=True)
        finally: os._exit(2)
    status = os.wait()[1]
    if status in (0, 256): sys.exit(status >> 8)
print("${OWN_LINE}no running Patroni of this cluster could be asked through its Python", file=sys.stderr); sys.exit(2)
`;

/**
 * Patroni's own code merges its file, its environment and its cache of the DCS, and validates the parameters. None of
 * its writing functions is called. `postgres -C` decides whether two spellings are the same value.
 */
const COMPARE = String.raw`
import gc, os, sys
gc.disable()
process, script, path, scope, member, form = sys.argv[1:]
sys.path[0] = os.path.dirname(os.path.realpath(script))
def fail(kind, error, trace):  # The message of an error can quote a password.
    print("${OWN_LINE}" + kind.__name__, "in reading", getattr(error, "filename", None) or path or "the configuration", file=sys.stderr, flush=True); os._exit(2)
sys.excepthook = fail
import glob, json, logging, re, subprocess, time, types, yaml
logging.disable(logging.CRITICAL)
safe_load, yaml.safe_load = yaml.safe_load, lambda text: yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))
from patroni.config import Config  # It loads a long table, hence the faster parser.
from patroni.postgresql.config import PARAMETER_RE, ConfigHandler, read_recovery_param_value, transform_postgresql_parameter_value as validate
from patroni.utils import parse_bool
yaml.safe_load = safe_load
config = Config(path)
if str(config["scope"]) != scope or member not in ("", str(config["name"])): sys.exit(2)
pg, dynamic, data = config["postgresql"], config.dynamic_configuration, os.path.abspath(config["postgresql"]["data_dir"])
if hasattr(config, "build_effective_postgresql_configuration"):
    pg = config.build_effective_postgresql_configuration("replica" if os.path.exists(data + "/standby.signal") else "primary")
folder = os.path.abspath(pg.get("config_dir") or data)
conf = os.path.join(folder, pg.get("config_base_name", "postgresql") + ".conf")
base = os.path.join(folder, pg.get("custom_conf") or conf[:-4] + "base.conf")
def read(file): return open(file, "rb").read().decode("utf-8", "replace")
def postgres(*words):
    program = os.path.join(pg.get("bin_dir") or "", (pg.get("bin_name") or {}).get("postgres", "postgres"))
    done = subprocess.run((program,) + words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, timeout=5)
    return done.stdout.decode("utf-8", "replace") if done.returncode == 0 else None

# The parameters that Patroni would write.
version = int(re.search(r"\d+", read(data + "/PG_VERSION")).group()) * 10000
handler, citus = ConfigHandler.__new__(ConfigHandler), types.SimpleNamespace(adjust_postgres_gucs=id)
if config.get("citus"):
    try: from patroni.postgresql.mpp.citus import CitusHandler
    except ImportError: from patroni.postgresql.citus import CitusHandler  # before 3.3
    citus = CitusHandler.__new__(CitusHandler)
    citus._config, citus._postgresql = config["citus"], types.SimpleNamespace(connection_pool=types.SimpleNamespace(conn_kwargs={}))
handler._config_dir, handler._server_parameters = folder, {}
handler._postgresql = types.SimpleNamespace(scope=scope, major_version=version, role=None, global_config=None, mpp_handler=citus, citus_handler=citus)
given = {name.lower(): value for name, value in handler.get_server_parameters(pg).items()}
known = {line.split("\t")[0].lower() for line in postgres("--describe-config").splitlines()}
would = {"hba_file": folder + "/pg_hba.conf", "ident_file": folder + "/pg_ident.conf"}
for name, value in given.items():
    value = validate(*(version, name, value, known)[:validate.__code__.co_argcount])
    if value is not None: would[name] = str(value)
def is_automatic(name):  # Patroni sets it by the role, or on the command line, which no file overrides.
    if name == "synchronous_standby_names": return parse_bool(dynamic.get("synchronous_mode") or False) is not False
    if name == "citus.local_hostname": return bool(config.get("citus"))  # It follows from how Patroni connects.
    if name == "hot_standby_feedback": return "plugin" in str([dynamic[key] for key in dynamic if re.match("(permanent_.*)?slots", key)])
    if name in handler._RECOVERY_PARAMETERS:
        return re.match("primary_|recovery_target", name) or any(name in (one or {}) for one in (given, pg.get("recovery_conf"), dynamic.get("standby_cluster")))
    return name in handler.CMDLINE_OPTIONS and not re.match("listen_|port|wal_keep", name)
def is_secret(name): return name not in known or re.search("command|conninfo", name)
def show(name, value): return "[hidden]" if value and is_secret(name) and parse_bool(value) is None else value
def meaning(name, value):
    if is_secret(name): return value or "" if parse_bool(value) is None else parse_bool(value)
    return postgres("-C", name, "-D", data, "--config-file=" + base, *([] if value is None else ["-c", name + "=" + value])) or value

changes, written, now, lines = [], [], {}, {conf: []}
def differ(file, name, *values): changes.append(dict(zip(("file", "name", "now", "next"), (file, name) + values)))
if "custom_conf" in pg or os.path.exists(base):
    written.append(conf)
    for name, value in re.findall(r"(?m)^[ \t]*([\w.$]+)[ \t]*=?(.*)", read(conf)):
        value = read_recovery_param_value(re.sub(r"\t+#", " #", value))
        if not re.fullmatch("include(_dir|_if_exists)?", name.lower()): now[name.lower()] = value
        elif os.path.join(folder, value) != base:
            lines[conf].append(name + " " + value); differ(conf, None, lines[conf][-1], None)
else: base = conf  # Patroni will keep this file as the base.
for name in sorted(set(now) | set(would)):
    values = now.get(name), would.get(name)
    if values[0] != values[1] and not is_automatic(name) and meaning(name, values[0]) != meaning(name, values[1]):
        differ(conf, name, *(show(name, value) for value in values))

# Each time that it writes that file, it deletes the recovery settings of ALTER SYSTEM (_sanitize_auto_conf).
auto = data + "/postgresql.auto.conf"
for line in read(auto).splitlines() if version >= 120000 and os.path.isfile(auto) else []:
    match = PARAMETER_RE.match(line.strip())
    if match and match.group(1) in handler._RECOVERY_PARAMETERS:
        differ(auto, match.group(1), show(match.group(1), read_recovery_param_value(line.strip()[match.end():]) or ""), None)

def rules(text):  # without comments and extra spaces
    split = [re.match(r"(\"[^\"]*\"|[^#])*", line).group().split() for line in re.sub(r"\\\r?\n", "", text).splitlines()]
    return [" ".join(words) for words in split if words]
def hide(rule): return re.sub(r"\S*\s*=.*", "[hidden]", rule)
for kind in "hba", "ident":
    file = would[kind + "_file"]
    if os.path.isfile(file): lines[file] = [hide(rule) for rule in rules(read(file))]
    if not pg.get("pg_" + kind) or file != folder + "/pg_" + kind + ".conf": continue
    written.append(file)
    has, gets = rules(read(file)), rules("\n".join(line for line in pg["pg_" + kind] if isinstance(line, str)))
    for rule in has + gets:
        if rule not in gets: differ(file, None, hide(rule), None)
        if rule not in has: differ(file, None, None, hide(rule))
    if sorted(set(has) & set(gets), key=has.index) != sorted(set(has) & set(gets), key=gets.index): differ(file, None, None, None)

# Patroni does not tell what it has loaded. A reload of 4.0.7 writes all its files, so an older file rules one out.
# Its second thread tells when it began, since the process may first have been a script that wrote the file.
ticks = []
for task in glob.glob(process + "/task/*/stat"):
    try: ticks.append(int(read(task).rsplit(")", 1)[1].split()[19]))
    except OSError: pass
started = time.time() - time.clock_gettime(7) + max(sorted(ticks)[:2]) / os.sysconf("SC_CLK_TCK")  # 7: CLOCK_BOOTTIME
own = [file for file in [path] + glob.glob(os.path.join(path, "*.y*ml") if path else "") if os.path.isfile(file)]
def edited_at(file): # A runbook's edit of bootstrap alone does not count: a running cluster ignores that section.
    def rest(one): return dict(yaml.safe_load(read(one)) or {}, bootstrap=None)
    pairs = [(old, ".after-".join(old.rsplit(".before-", 1))) for old in glob.glob(glob.escape(file) + ".before-*")]
    same = [old for old, new in pairs if os.access(old, os.R_OK) and os.access(new, os.R_OK) and read(new) == read(file) and rest(old) == rest(file)]
    return min(map(os.path.getmtime, [file] + same))
edited = [{"file": file, "mayBeLoaded": all(os.path.getmtime(one) >= edited_at(file) for one in written or [conf])}
    for file in own if edited_at(file) > started + 1]

if form == "json":
    others = [base, auto, would["hba_file"], would["ident_file"]]
    files = [{"file": file, "isWritten": file in written, "modifiedMs": os.path.getmtime(file) * 1000, "hex": open(file, "rb").read().hex()}
        for file in sorted(set(written + others)) if os.path.isfile(file) and (file in written or file.startswith(data + "/"))]
    on_divergence = {key: bool(pg.get(key)) for key in ("use_pg_rewind", "remove_data_directory_on_diverged_timelines")}
    print(json.dumps({"onDivergence": on_divergence, "changes": changes, "lines": lines, "edited": edited, "files": files, "tags": config.get("tags") or {}, "dynamic": dynamic}, default=str)); sys.exit()
for one in changes:
    text = "change {name} from {now!a} to {next!a}" if one["name"] else "remove {now!a}" if one["now"] else "add {next!a}" if one["next"] else "reorder the lines"
    print(("{file}: Patroni would " + text).format(**one))
for one in edited:
    print(one["file"] + ": changed since Patroni started;", "whether it is loaded is unknown" if one["mayBeLoaded"] else "nothing shows that it is loaded")
sys.exit(1 if changes or not all(one["mayBeLoaded"] for one in edited) else 0)
`;

/**
 * The command that compares PostgreSQL's files on a node with what its running Patroni would write there. It only
 * reads, and runs as root or as Patroni's user. Without `member`, it asks the first Patroni of that scope.
 *
 * As `text`, it prints a line "PATH: …" without secrets for each difference, and exits with 1 if there is one. As `json`,
 * it also prints the files, secrets included. Exit code 2 means that it could not compare, with the reason on stderr.
 */
export function buildDriftCommand(scope: string, member = '', form: 'text' | 'json' = 'text'): string[] {
  return pythonCommand(AS_PATRONI, COMPARE, scope, member, form);
}
