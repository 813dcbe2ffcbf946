// Provokes the deadlock that `smallHeapSwitch` in `src-main/desktop/window.ts` must avoid. A frozen page would fail other tests too, so
// this one has an app of its own.
import { availableParallelism } from 'node:os'
import { expect, test } from '@playwright/test'
import { brokerRows } from '../../helpers/app/browser-workbench.ts'
import { type Desktop, startDesktop } from './desktop.ts'

/** More than Chromium's thread pool can compile at the same time. */
const modulesPerRound = availableParallelism() + 4
/** Together, a round's functions fill a freshly collected heap to its limit. */
const functionsPerRound = 60_000
const rounds = 5

let desktop: Desktop
test.beforeAll(async () => {
  desktop = await startDesktop()
})
test.afterAll(() => desktop.close())

test('the page keeps responding if its heap fills up while it is loading scripts and fonts', async () => {
  // A frozen page fails the test by this timeout.
  test.setTimeout(120_000)
  const { page } = desktop
  await expect(brokerRows(page)).toHaveCount(3)
  await desktop.inMain(serveGeneratedModules, Math.ceil(functionsPerRound / modulesPerRound))
  let fontLookups = 0
  for (let round = 0; round < rounds; round++) {
    await page.requestGC()
    const urls = Array.from({ length: modulesPerRound }, (_, index) => `/generated/${round}-${index}.js`)
    fontLookups += await page.evaluate(importWhileLookingUpFonts, urls)
  }
  expect(fontLookups).toBeGreaterThan(0)
})

/** Runs in the main process. */
function serveGeneratedModules({ protocol }: typeof Electron.CrossProcessExports, functionCount: number): void {
  protocol.unhandle('https')
  protocol.handle('https', ({ url }) => {
    // The UI may still be loading its own files. Those requests stay pending, so that it has no error to react to.
    if (!url.includes('/generated/')) return new Promise<Response>(() => undefined)
    // V8 compiles a function in parentheses as soon as it loads the module, on the thread pool.
    const functions = Array.from({ length: functionCount }, (_, index) => `(function () { return '${url} ${index}' })`)
    return new Response(`export default [${functions.join()}]`, { headers: { 'Content-Type': 'text/javascript' } })
  })
}

/** Runs in the page, and returns the number of font lookups during the imports. */
async function importWhileLookingUpFonts(urls: readonly string[]): Promise<number> {
  const context = new OffscreenCanvas(1, 1).getContext('2d') as OffscreenCanvasRenderingContext2D
  let lookups = 0
  const timer = setInterval(() => {
    for (let count = 0; count < 10; count++) {
      // A new name cannot be resolved from the font cache.
      context.font = `12px missing-${crypto.randomUUID()}`
      context.measureText('a')
      lookups += 1
    }
  })
  await Promise.all(urls.map(url => import(url)))
  clearInterval(timer)
  return lookups
}
