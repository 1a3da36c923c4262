import json
import re
from urllib.parse import quote

from support import DEPLOY, ROOST, TOKEN, DeployTest, get, needs

RULES = (DEPLOY / "prometheus/alerts.yml").read_text()
ALERTS = re.findall(r"alert: (\w+)", RULES)

# A value a minute, in promtool's notation: ten healthy minutes, then what should raise the alert.
RISES, DROPS, COUNTS = "0x10 1x40", "1x10 0x40", "0x10 10+10x40"
TROUBLE = {
    "RoostBackupOld": {"roost_last_backup_timestamp_seconds": "-172000x60"},
    "RoostNodeDown": {'up{job="roost"}': DROPS},
    "RoostClusterDown": {'up{job="roost",instance="a"}': "0x50", 'up{job="roost",instance="b"}': DROPS},
    "RoostPartitionsWithoutLeader": {
        "roost_partitions": "2x50",
        'roost_raft_leader{partition="0"}': "1x50",
        'roost_raft_leader{partition="1"}': "1x10 stale",
    },
    "RoostSendsFailing": {"roost_sends_unavailable_total": COUNTS},
    "RoostLinkDown": {"roost_link_up": DROPS},
    "RoostLinkRelayed": {"roost_link_relayed": RISES, "roost_link_up": "1x50"},
    "RoostFrequentElections": {"roost_elections_total": COUNTS},
    "RoostReplicasUnfilled": {"roost_replicas_unfilled": RISES},
    "RoostOverloaded": {"roost_core_loop_lag_worst_seconds": "0.01x8 2 0.01 0.2x40"},
    "RoostOpenFilesHigh": {'process_open_fds{job="roost"}': "50x10 90x40", 'process_max_fds{job="roost"}': "100x50"},
    "RoostDiskStalled": {"roost_storage_stalled": RISES},
    "RoostDiskSlow": {
        'roost_commit_seconds_bucket{le="0.01"}': "0+10x10 100x40",
        'roost_commit_seconds_bucket{le="0.5"}': "0+10x50",
        'roost_commit_seconds_bucket{le="+Inf"}': "0+10x50",
    },
    "RoostDiskAlmostFull": {"roost_disk_free_bytes": "20x10 5x40", "roost_disk_size_bytes": "100x50"},
    "RoostDiskFull": {"roost_storage_full": RISES},
    "RoostDamageFound": {"roost_storage_damaged_rows_total": RISES},
    "RoostDamageUnrepaired": {"roost_storage_waiting_rows": RISES},
    "RoostInternalErrors": {"roost_internal_errors_total": RISES},
    "RoostNeedsOperator": {"roost_problems": "0x10 1x40"},
    "RoostClockWrong": {"roost_clock_skew_seconds": "0.002x10 -9x40"},
    "RoostCertificateExpiring": {"roost_certificate_expiry_timestamp_seconds": f"{14 * 86400 + 900}x50"},
    "RoostPushFailing": {"roost_push_alerts": "0x10 1x40"},
    "RoostWebhookPaused": {"roost_hook_paused": RISES},
    "RoostWebhookFailing": {"roost_hook_failures_total": COUNTS},
    "RoostWebhookBehind": {'roost_hook_lag_entries{instance="a"}': "6000x50", "roost_hook_lag_entries": "0x10 6000x40"},
}


class MonitoringTests(DeployTest):
    def test_each_alert_names_a_section_that_exists(self):
        page = (DEPLOY.parent / "docs/operating/troubleshooting.md").read_text()
        headings = re.findall(r"^#+ (.*)", page, re.MULTILINE)
        sections = re.findall(r"runbook: docs/operating/troubleshooting.md#(.*)", RULES)
        self.assertEqual(len(sections), len(ALERTS))
        self.assertEqual(set(sections) - {heading.lower().replace(" ", "-") for heading in headings}, set())

    @needs("promtool")
    def test_each_alert_is_quiet_until_there_is_trouble(self):
        tests = [{
            "interval": "1m",
            "input_series": [{"series": series, "values": values} for series, values in TROUBLE[alert].items()],
            "promql_expr_test": [
                {"eval_time": "10m", "expr": f'ALERTS{{alertname="{alert}"}}', "exp_samples": []},
                {"eval_time": "50m", "expr": f'count(ALERTS{{alertname="{alert}",alertstate="firing"}})',
                 "exp_samples": [{"labels": "{}", "value": 1}]},
            ],
        } for alert in ALERTS]
        self.adapt("prometheus/alerts.yml", {})
        (self.directory / "tests.yml").write_text(json.dumps({"rule_files": ["alerts.yml"], "tests": tests}))
        self.execute("promtool", "test", "rules", "tests.yml")

    @needs("prometheus", "promtool")
    def test_prometheus_watches_a_cluster(self):
        hook = {"url": "http://127.0.0.1:1/", "secret": "whsec_" + "A" * 32}
        self.write_config(3, security={"admin_token": TOKEN}, hooks=[hook])
        processes = self.start_nodes()
        self.execute(ROOST, "backup", "--to", "backup")
        self.execute("promtool", "check", "metrics", input=get(self.nodes[0]["admin_port"], "/metrics"))

        targets = {f"10.0.0.{n}:9001": f"127.0.0.1:{node['admin_port']}" for n, node in enumerate(self.nodes, 1)}
        self.adapt("prometheus/prometheus.yml", targets | {"15s": "2s", ":9093": f":{self.free_port()}"})
        self.adapt("prometheus/alerts.yml", {})
        (self.directory / "roost-admin-token").write_text(TOKEN)
        port = self.free_port()
        self.start(
            "prometheus", "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series",
            f"--web.listen-address=127.0.0.1:{port}")

        def expect(query):
            def has_result():
                answer = get(port, f"/api/v1/query?query={quote(query)}")
                return answer and json.loads(answer)["data"]["result"]
            self.until(f"{query} has a result", has_result)

        # Without its threshold, a rule has a value only if its metrics exist and their labels fit together.
        for rule in re.findall(r"expr: (.*)", RULES):
            expect(re.split(" (?:==|<|>) ", rule)[0])
        for panel in json.loads((DEPLOY / "grafana/roost.json").read_text())["panels"]:
            for target in panel["targets"]:
                expect(target["expr"].replace("$cluster", "chat").replace("$__rate_interval", "1m"))

        expect('absent(ALERTS{severity="critical"})')
        for process in processes[1:]:
            process.kill()
        for alert in "RoostNodeDown", "RoostLinkDown", "RoostPartitionsWithoutLeader":
            expect(f'ALERTS{{alertname="{alert}"}}')

    def test_the_log_is_json_down_to_a_failed_start(self):
        self.write_config(1)
        self.start_nodes()
        lines = [json.loads(line) for line in (self.directory / "node-1.log").read_text().splitlines()]
        start = next(line for line in lines if "pid" in line["details"])
        self.assertEqual((start["level"], start["node"]), ("info", "node-1"))

        path = 'no"such\nfile'
        end = json.loads(self.execute(ROOST, "node", "--id", "a", "--config", path, "--log-format", "json", status=78))
        self.assertEqual(end["level"], "error")
        self.assertIn(path, end["message"])

    def test_the_doctor_changes_nothing_and_finds_a_lost_key(self):
        self.write_config(1, timing={"election_ms": 2000})
        self.assertIn("Start the node", self.execute(ROOST, "doctor"))
        self.assertEqual([file.name for file in self.directory.iterdir()], ["cluster.json"])
        self.start_nodes()
        self.assertIn("node-1: serving", self.execute(ROOST, "doctor"))
        (self.directory / "data/node-1/tls/node-1.key").unlink()
        self.assertIn("node-1.key", self.execute(ROOST, "doctor", status=1))
