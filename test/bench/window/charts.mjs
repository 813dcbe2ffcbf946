// What a live lag chart costs: the processor time of the page's main thread for each redraw, with style, layout and paint.
import { join } from 'node:path'
import { readFileSync } from 'node:fs'
import { build } from 'vite'
import { openPage, scratchFolder, traced } from './browser.mjs'

const [warmUps, redraws, limitMs] = [60, 200, 10]

export async function measureCharts(browser, figures) {
  const scratch = scratchFolder()
  try {
    const page = await openPage(browser)
    await page.addScriptTag({ content: await bundled(scratch.folder) })
    await page.evaluate(() => {
      globalThis.redraw = globalThis.drawLive()
    })
    await drawTimes(page, 0, warmUps)
    const tasks = await traced(page, () => drawTimes(page, warmUps, redraws))
    const usedMs = tasks.reduce((sum, task) => sum + task.cpuMs, 0)
    figures.atMost('live lag chart, 8 lines and 15 min: processor time per redraw', usedMs / redraws, 'ms', limitMs)
    await page.context().close()
  } finally {
    scratch.remove()
  }
}

/** One redraw for each frame. */
const drawTimes = (page, from, count) =>
  page.evaluate(
    async ([first, times]) => {
      for (let step = first; step < first + times; step += 1) {
        await new Promise(resolve => requestAnimationFrame(resolve))
        globalThis.redraw(step)
      }
    },
    [from, count],
  )

async function bundled(outDir) {
  await build({
    configFile: false,
    logLevel: 'error',
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      outDir,
      lib: { entry: 'test/bench/window/live-chart.tsx', formats: ['iife'], name: 'chart', fileName: () => 'chart.js' },
    },
  })
  return readFileSync(join(outDir, 'chart.js'), 'utf8')
}
