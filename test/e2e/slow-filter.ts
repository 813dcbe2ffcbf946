import type { Page } from '@playwright/test'

const pause = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 250)'

/**
 * A filter that waits a quarter of a second at every so many records, without using the processor, so that a scan is still running when a
 * test looks at it.
 */
export const slowFilter = (condition: string, options: { every: number }): string =>
  `(() => { if (offset % ${options.every} === 0) ${pause}; return ${condition} })()`

/** After `hurry`, scans that the page starts or resumes run their slow filter without its pauses. Call this before the page is loaded. */
export async function hurriedFilters(page: Page): Promise<{ hurry(): void }> {
  let isHurried = false
  await page.routeWebSocket('**/bridge', window => {
    const server = window.connectToServer()
    window.onMessage(message => server.send(isHurried && typeof message === 'string' ? message.replace(pause, '0') : message))
  })
  return { hurry: () => void (isHurried = true) }
}
