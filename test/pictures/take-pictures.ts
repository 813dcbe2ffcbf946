import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { type Scene, sequences } from './scenes.ts'
import { openStage, type Stage } from './stage.ts'

/** Charts and editors draw themselves a moment after their data has arrived. */
const settleMs = 2_000

async function takePicture(stage: Stage, name: string, scene: Scene): Promise<void> {
  const page = await stage.open(scene.address)
  await scene.act?.(page)
  await page.getByRole('tabpanel').or(page.getByRole('dialog')).getByText(scene.shows).filter({ visible: true }).first().waitFor()
  await page.mouse.move(0, 0)
  await page.waitForTimeout(settleMs)
  const small = execFileSync('pngquant', ['--nofs', '--strip', '--speed', '1', '-'], { input: await page.screenshot() })
  writeFileSync(join(projectFolder, 'docs', 'pictures', `${name}.png`), small)
  console.log(`${name}.png: ${Math.round(small.length / 1_000)} kB`)
}

const names = sequences.flatMap(scenes => Object.keys(scenes))
const wanted = process.argv.length > 2 ? process.argv.slice(2) : names
const unknown = wanted.filter(name => !names.includes(name))
if (unknown.length > 0) throw new Error(`There is no scene ${unknown.join(', ')}. Choose from: ${names.join(', ')}`)

for (const scenes of sequences) {
  const played = Object.entries(scenes).slice(0, Object.keys(scenes).findLastIndex(name => wanted.includes(name)) + 1)
  if (played.length === 0) continue
  const stage = await openStage()
  try {
    for (const [name, scene] of played) {
      await scene.prepare?.(stage)
      await stage.shopAge(scene.shopSeconds ?? 0)
      await sleep((scene.waitSeconds ?? 0) * 1_000)
      if (!wanted.includes(name)) continue
      await takePicture(stage, name, scene).catch((error: unknown) => {
        console.error(`${name}.png was not taken: ${String(error)}`)
        process.exitCode = 1
      })
    }
  } finally {
    await stage.close()
  }
}
