import { defineConfig } from "@playwright/test";
import { resolverRules } from "./fixtures/watch.ts";

const patience = 60_000;

export default defineConfig({
  forbidOnly: Boolean(process.env.CI),
  workers: process.env.HOLDFAST_LONG ? 1 : 2, // the long forms measure
  reporter: "list",
  testMatch: process.env.HOLDFAST_SCREENSHOT ? "screenshot*.ts" : "*.spec.ts",
  timeout: 5 * patience,
  expect: { timeout: patience, toPass: { timeout: patience } },
  use: {
    actionTimeout: patience,
    viewport: { width: 1280, height: 800 },
    timezoneId: "UTC",
    contextOptions: { reducedMotion: "reduce" },
    launchOptions: {
      executablePath: process.env.CHROMIUM,
      args: ["--disable-gpu", "--disable-quic", "--no-proxy-server", `--host-resolver-rules=${resolverRules}`],
    },
  },
});
