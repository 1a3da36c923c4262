"""A data directory as an operator may leave it after copying files by hand."""

import json
import os

from support import ROOST, DeployTest, needs

# Root may write every file, unless it gives up that right.
AS_PLAIN_USER = ["setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"] if os.geteuid() == 0 else []


@needs("setpriv")
class DataDirectoryTest(DeployTest):
    def test_a_database_that_the_user_may_not_write_is_named(self):
        ports = {name: self.free_port() for name in ("client_port", "peer_port", "admin_port")}
        node = {"id": "node-1", "host": "127.0.0.1", "data_dir": "data", **ports}
        (self.directory / "cluster.json").write_text(json.dumps({"cluster": "test", "replication": 1, "nodes": [node]}))
        (self.directory / "data").mkdir()
        (self.directory / "data/roost.db").touch(mode=0o400)

        said = self.execute(*AS_PLAIN_USER, ROOST, "node", "--id", "node-1", status=73)
        self.assertIn("roost.db is not writable", said)
        self.assertIn("roost.db cannot be written", self.execute(*AS_PLAIN_USER, ROOST, "doctor", status=1))
