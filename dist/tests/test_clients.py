"""The client libraries can be had from the repository's git URL. Nothing here needs a network."""

import json
import re
import shutil
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
sys.path.append(str(REPOSITORY / "deploy/tests"))
from support import ROOST, DeployTest, needs  # noqa: E402

SWIFT_README = (REPOSITORY / "Clients/Swift/README.md").read_text()
SWIFT_APP = (REPOSITORY / "dist/tests/manual.swift").read_text()


class ClientTest(DeployTest):
    @needs("git", "node", "npm", "tsc")
    def test_npm_installs_the_javascript_library_alone(self):
        for name in "Clients/JavaScript", "Clients/Swift/RoostClient":
            shutil.copytree(REPOSITORY / name, self.directory / "roost" / name)
        for name in "package.json", ".gitignore":
            shutil.copy(REPOSITORY / name, self.directory / "roost")
        git = ["git", "-C", "roost", "-c", "user.name=Test", "-c", "user.email=test@example.com"]
        for command in ["init"], ["add", "."], ["commit", "--message", "All"]:
            self.execute(*git, *command)
        (self.directory / "package.json").write_text('{"type": "module"}')
        self.execute("npm", "install", "--offline", "--cache", "cache", f"git+file://{self.directory}/roost")

        installed = self.directory / "node_modules/roost-client"
        self.assertCountEqual([path.name for path in installed.iterdir()], ["Clients", "package.json"])
        self.assertFalse((installed / "Clients/JavaScript/test").exists())
        (self.directory / "app.js").write_text("""
            import { Roost } from 'roost-client'
            console.log(typeof Roost.prototype.login)
            // @ts-expect-error
            Roost.prototype.unknown""")
        self.assertEqual(self.execute("node", "app.js"), "function\n")
        self.execute(
            "tsc", "--noEmit", "--strict", "--allowJs", "--checkJs", "--skipLibCheck", "--target", "es2022",
            "--module", "nodenext", "app.js")

    def test_swiftpm_gets_a_library_without_unsafe_flags(self):
        """It refuses them in a package that is depended on by version."""
        checkout = self.directory / "checkouts/roost"
        checkout.mkdir(parents=True)
        shutil.copy(REPOSITORY / "Package.swift", checkout)
        manifest = self.execute("swift", "package", "--package-path", checkout, "dump-package")
        self.assertNotIn("unsafeFlags", manifest)
        products = json.loads(manifest[manifest.index("{") :])["products"]
        self.assertIn("RoostClient", [product["name"] for product in products if "library" in product["type"]])

    def test_the_swift_examples_compile_outside_the_package(self):
        blocks = re.findall("```swift\n(.*?)```", SWIFT_README, re.DOTALL)
        programs = [block for block in blocks if "import RoostClient" in block]
        self.assertEqual(len(programs), 2)
        build = ROOST.parent
        maps = [*build.glob("C*.build/module.modulemap"), *build.glob("_*Shims.build/module.modulemap")]
        maps += (REPOSITORY / ".build/checkouts").glob("*/Sources/*/include/module.modulemap")
        maps += (REPOSITORY / ".build/checkouts").glob("*/Sources/*/module.modulemap")
        maps += REPOSITORY.glob("Sources/C/*/module.modulemap")
        for program in *programs, SWIFT_APP:
            (self.directory / "main.swift").write_text(program)
            self.execute(
                "swiftc", "-typecheck", "-swift-version", "6", "-I", build / "Modules", "main.swift",
                *(f"-I{path.parent}" for path in maps))

    def test_the_compiled_swift_app_uses_every_name_in_the_manual(self):
        usage = SWIFT_README.partition("## In an app")[2]
        text = re.sub("```.*?```", "", usage, flags=re.DOTALL)
        names = set(re.findall(r"[A-Za-z]\w*", " ".join(re.findall("`(.*?)`", text))))
        not_declared_by_the_sdk = {
            "Observable", "Sendable", "UIApplication", "shared", "registerForRemoteNotifications", "http", "https",
            "rate_limited",
        }
        self.assertEqual(names - set(re.findall(r"\w+", SWIFT_APP)) - not_declared_by_the_sdk, set())
