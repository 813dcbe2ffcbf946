// Measures the storage screen on a partition of 10,000 segments: the first picture, zooming, moving and memory.
import { join } from 'node:path'
import { appCpuSeconds } from '../window/app-cost.mjs'
import { framesDuring, memoryOf, openPage, shownAfter, traced } from '../window/browser.mjs'
import { startWorkbench } from '../window/clusters.mjs'

const opens = 3
const firstPictureMs = 300
const framesPerSecond = 58
const megabytesMax = 300
const wheelTurns = 60
const frameMs = 16
const topicMap = 'Partitions of the topic, to scale'
const partitionMap = 'Map of the partition'

export async function measurePicture(browser, folder, figures) {
  const app = await startWorkbench(join(folder, 'app'), ['--open', join(folder, 'large')])
  try {
    const page = await openPage(browser, app.workbench)
    await page.getByRole('tree').waitFor()
    const topicMs = []
    const partitionMs = []
    for (let turn = 0; turn < opens; turn += 1) {
      await goTo(page, 'topics')
      await page.getByRole('grid').first().waitFor()
      topicMs.push(await pictureAfter(page, 'topic/large/storage', topicMap))
      partitionMs.push(await pictureAfter(page, 'topic/large/storage/partition/0', partitionMap))
    }
    figures.times('the files of a topic: from the address to the picture', topicMs, firstPictureMs)
    figures.times('10,000 segments: from the address to the picture', partitionMs, firstPictureMs)
    await measureCost(page, app.processId, figures)
    await measureMoves(page, figures)
    const { heapMb, processMb } = await memoryOf(page)
    figures.plain('memory of the page, heap', heapMb, 'MB')
    figures.atMost('memory of the window', processMb, 'MB', megabytesMax)
    await page.context().close()
  } finally {
    await app.stop()
  }
}

/** On a busy machine, only the processor time shows what the picture costs. */
async function measureCost(page, processId, figures) {
  await goTo(page, 'topics')
  await page.getByRole('grid').first().waitFor()
  const before = appCpuSeconds(processId)
  const tasks = await traced(page, () => pictureAfter(page, 'topic/large/storage/partition/0', partitionMap))
  figures.plain(
    '… processor time in the window',
    tasks.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
    'ms',
  )
  figures.plain('… processor time in the app', (appCpuSeconds(processId) - before) * 1_000, 'ms')
}

const goTo = (page, address) => page.evaluate(to => (globalThis.location.hash = `#/opened/${to}`), address)

const pictureAfter = (page, address, map) =>
  shownAfter(page, { from: 'hashchange', condition: isPainted, argument: map }, () => goTo(page, address))

/** Looks at one column of pixels, since reading the whole canvas would take longer than painting it. */
const isPainted = map => {
  const canvas = document.querySelector(`[aria-label="${map}"] canvas`)
  if (canvas === null || canvas.width === 0 || canvas.height === 0) return false
  const column = canvas.getContext('2d').getImageData(Math.floor(canvas.width / 2), 0, 1, canvas.height)
  return column.data.some(value => value !== 0)
}

async function measureMoves(page, figures) {
  const map = page.getByRole('slider', { name: partitionMap })
  const box = await map.boundingBox()
  await page.mouse.move(box.x + box.width / 3, box.y + 20)
  const turn = (x, y) => async () => {
    for (let count = 0; count < wheelTurns; count += 1) {
      await page.mouse.wheel(x, y)
      await page.waitForTimeout(frameMs)
    }
  }
  for (const [name, act] of [
    ['zooming in', turn(0, -40)],
    ['moving', turn(60, 0)],
    ['zooming out', turn(0, 40)],
  ]) {
    let frames
    const tasks = await traced(page, async () => (frames = await framesDuring(page, act)))
    figures.atLeast(`${name}: frames`, frames.perSecond, '/s', framesPerSecond)
    figures.plain(`${name}: longest time without a frame`, frames.longestGapMs, 'ms')
    figures.tasks(name, tasks)
  }
}
