"""A scratch copy of terraform/, so that no test leaves state in the checkout."""

import json
import shutil
from pathlib import Path
from typing import Any

from processes import ROOT, run


class Workspace:
    def __init__(self, tool: str, scratch: Path, directory: str, main: Path | None = None) -> None:
        self.tool = tool
        self.path = scratch / "terraform" / directory
        self.env: dict[str, str] = {}
        leftovers = shutil.ignore_patterns(".*", "*.tfstate*", "*.tfvars*")
        shutil.copytree(ROOT / "terraform", scratch / "terraform", ignore=leftovers)
        if main:
            self.path.mkdir()
            shutil.copy(main, self.path / "main.tf")
        (scratch / "bin").symlink_to(ROOT / "bin")
        self("init")

    def __call__(self, command: str, *arguments: str, fails: bool = False) -> str:
        if command in ("apply", "destroy"):
            arguments = ("-auto-approve", "-parallelism=40", *arguments)
        return run(self.tool, command, "-no-color", *arguments, cwd=self.path, env=self.env, fails=fails)

    def set(self, **variables: Any) -> None:
        (self.path / "terraform.tfvars.json").write_text(json.dumps(variables))

    def edit(self, old: str, new: str) -> None:
        main = self.path / "main.tf"
        assert old in main.read_text()
        main.write_text(main.read_text().replace(old, new))

    def outputs(self) -> dict[str, Any]:
        return {name: output["value"] for name, output in json.loads(self("output", "-json")).items()}

    def plan(self) -> dict[str, str]:
        """Returns the planned action for each resource that would change."""
        events = [json.loads(line) for line in self("plan", "-json").splitlines()]
        changes = [event["change"] for event in events if event["type"] == "planned_change"]
        return {c["resource"]["addr"]: c["action"] for c in changes if c["action"] != "read"}

    def instances(self, kind: str) -> dict[str, Any]:
        """Returns the attributes of the resources of one type in the state, by key."""
        resources = json.loads((self.path / "terraform.tfstate").read_text())["resources"]
        return {i.get("index_key"): i["attributes"] for r in resources if r["type"] == kind for i in r["instances"]}
