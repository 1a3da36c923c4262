"""A data directory as an operator may leave it after copying files by hand."""

import os

from support import ROOST, DeployTest, needs

# Root may write every file, unless it gives up that right.
AS_PLAIN_USER = ["setpriv", "--bounding-set=-dac_override", "--inh-caps=-dac_override"] if os.geteuid() == 0 else []


@needs("setpriv")
class DataDirectoryTest(DeployTest):
    def test_a_database_that_the_user_may_not_write_is_named(self):
        self.write_config(1, node={"data_dir": "data"})
        (self.directory / "data").mkdir()
        (self.directory / "data/roost.db").touch(mode=0o400)

        said = self.execute(*AS_PLAIN_USER, ROOST, "node", "--id", "node-1", status=73)
        self.assertIn("roost.db is not writable", said)
        self.assertIn("roost.db cannot be written", self.execute(*AS_PLAIN_USER, ROOST, "doctor", status=1))
