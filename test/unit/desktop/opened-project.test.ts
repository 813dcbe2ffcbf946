import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { findOpenedProject } from '../../../src-main/startup/opened-project.ts'
import { parseLaunchRequest } from '../../../src-main/desktop/launch-request.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'

it('recognizes a project by its file, its URL or its folder', () => {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  const file = join(folder, 'brokerbench.yaml')
  for (const target of [folder, 'kafka://host/topic.yaml', 'bug.bundle']) expect(findOpenedProject(target)).toBeUndefined()
  writeFileSync(file, '')
  for (const target of [folder, file, pathToFileURL(file).href]) expect(findOpenedProject(target)).toBe(file)
  expect(parseLaunchRequest(['team.yml'], { hasAppPath: false, isFolder: () => false, isBundle: () => false })).toMatchObject({
    open: 'team.yml',
  })
})
