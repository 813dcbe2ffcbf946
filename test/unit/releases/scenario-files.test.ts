import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readScenario } from '../../../src-main/chaos/scenarios/read-scenario.ts'
import { readFiles, releases } from '../../helpers/releases/frozen.ts'

it.for(releases().filter(({ verdict }) => verdict !== undefined))('reads every scenario file of $name', ({ folder }) => {
  const files = Object.entries(readFiles(join(folder, 'scenarios')))
  expect(files).not.toEqual([])
  for (const [name, text] of files) expect(readScenario(text), name).toMatchObject({ scenario: expect.anything(), problems: [] })
})
