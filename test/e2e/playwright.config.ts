import { defineConfig } from '@playwright/test'

/**
 * One worker with a cluster for all its files, so that they always run in the same order, and no second window takes the keyboard focus.
 * The timeouts are only for tests that hang, because other suites run at the same time.
 */
export default defineConfig({
  testDir: '.',
  workers: 1,
  retries: 0,
  timeout: 600_000,
  expect: { timeout: 45_000 },
  reporter: 'line',
  projects: [
    {
      name: 'browser',
      outputDir: '../../test-results/browser',
      testMatch: 'browser/**/*.spec.ts',
      use: {
        browserName: 'chromium',
        viewport: { width: 1440, height: 900 },
        // Every transition is drawn without a graphics card, and a click waits for its end.
        reducedMotion: 'reduce',
        screenshot: 'only-on-failure',
        actionTimeout: 60_000,
        launchOptions: {
          ...(process.env.CHROME_PATH === undefined ? {} : { executablePath: process.env.CHROME_PATH }),
          args: [
            ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
            '--disable-background-networking',
            '--disable-component-update',
            '--disable-sync',
            '--disable-gpu',
            '--disable-gpu-rasterization',
          ],
        },
      },
    },
    { name: 'window', outputDir: '../../test-results/window', testMatch: 'window/**/*.spec.ts' },
  ],
})
