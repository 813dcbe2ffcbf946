import { assert, expect, it } from 'vitest'
import { locateWorkspace, WindowFile } from '../../../../src-main/settings/workspace-files.ts'
import { parseWindow, serializeWindow } from '../../../../src-renderer/app/tabs/saved-window.ts'
import { copyReleasedAppFiles } from '../../../helpers/releases/released-app-files.ts'

it.each([
  ['the local cluster', undefined],
  ['an opened cluster', { bootstrap: ['kafka.invalid:9092'] }],
])('loses nothing of the window that 0.5.0 saved for %s', async (_, opened) => {
  const file = new WindowFile(locateWorkspace(copyReleasedAppFiles('0.5.0'), opened), 1)
  await file.load(problem => expect.fail(problem))
  assert(file.text !== null)
  const { layout, states, isDamaged, ...origin } = parseWindow(file.text)
  expect(isDamaged).toBe(false)
  expect(JSON.parse(serializeWindow({ layout, states }, origin).text)).toMatchObject(JSON.parse(file.text) as object)
})
