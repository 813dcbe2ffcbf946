import { spawnSync } from 'node:child_process'
import { realpathSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { projectFolder } from '../../helpers/project/source-files.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'

it("a bundled tool keeps its source's location, from which helpers find the project", () => {
  const tool = join(realpathSync(scratchFolder()), 'tool.ts')
  writeFileSync(tool, 'console.log(JSON.stringify([import.meta.dirname, import.meta.url]))')
  const runner = JSON.stringify(pathToFileURL(join(projectFolder, 'test', 'helpers', 'project', 'run-tool.mjs')).href)
  const script = `import(${runner}).then(({ runTool }) => runTool(${JSON.stringify(tool)}, []))`
  const [folder, url] = JSON.parse(spawnSync(process.execPath, ['-e', script], { encoding: 'utf8' }).stdout) as [string, string]
  expect([join(folder), url]).toEqual([dirname(tool), pathToFileURL(tool).href])
})
