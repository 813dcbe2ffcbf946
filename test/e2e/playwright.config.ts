import { defineConfig, type PlaywrightTestConfig } from '@playwright/test'

const chromium: NonNullable<PlaywrightTestConfig['use']> = {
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
}

/**
 * One worker, so that no second window takes the keyboard focus. The timeouts are only for tests that hang, because other suites run at the
 * same time.
 */
export default defineConfig({
  testDir: '.',
  workers: 1,
  retries: 0,
  timeout: 600_000,
  expect: { timeout: 45_000 },
  reporter: 'line',
  projects: [
    { name: 'browser', outputDir: '../../test-results/browser', testMatch: 'browser/**/*.spec.ts', use: chromium },
    { name: 'wine', outputDir: '../../test-results/wine', testMatch: 'wine/**/*.spec.ts', use: chromium },
    { name: 'window', outputDir: '../../test-results/window', testMatch: 'window/**/*.spec.ts' },
  ],
})
