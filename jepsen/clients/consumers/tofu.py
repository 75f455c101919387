"""Runs the OpenTofu and the AWS provider in HOLDFAST_OPENTOFU."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from support import ENDPOINT

PROVIDER = "registry.terraform.io/hashicorp/aws"


class Tofu:
    """Runs commands on a copy of the .tf files in a directory. A command that fails also fails the test."""

    def __init__(self, test: unittest.TestCase, source: Path, **variables: str) -> None:
        self.test = test
        self.prefix = Path(os.environ["HOLDFAST_OPENTOFU"]).resolve()
        self.work = Path(test.enterContext(tempfile.TemporaryDirectory()))
        for file in source.glob("*.tf"):
            shutil.copy(file, self.work)
        # An override needs no tofu init, and saves hashing the provider's huge binary in every command.
        [provider] = self.prefix.glob(f"plugins/{PROVIDER}/*/*")
        override = f'dev_overrides {{ "{PROVIDER}" = "{provider}" }}'
        (self.work / "tofurc").write_text(f"provider_installation {{\n{override}\n}}\n")
        self.env = os.environ | {
            "GOGC": "400",  # Loading the provider's schema allocates heavily.
            "TF_CLI_CONFIG_FILE": str(self.work / "tofurc"),
            "TF_INPUT": "0",
            "TF_VAR_endpoint": ENDPOINT,
        }
        self.env |= {f"TF_VAR_{name}": value for name, value in variables.items()}

    def __call__(self, *arguments: str) -> None:
        command = [str(self.prefix / "bin/tofu"), *arguments, "-no-color"]
        result = subprocess.run(command, cwd=self.work, env=self.env, capture_output=True, text=True, timeout=600)
        self.test.assertEqual(result.returncode, 0, f"tofu {arguments[0]}:\n{result.stdout}{result.stderr}")
