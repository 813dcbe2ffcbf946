import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from '@playwright/test'
import { workbench } from '../../helpers/app/browser-workbench.ts'
import { type Desktop, startDesktop } from './desktop.ts'

let desktop: Desktop
test.beforeAll(async () => {
  desktop = await startDesktop()
  await expect(desktop.page.getByRole('heading', { name: '3 brokers are running' })).toBeVisible()
})
test.afterAll(() => desktop.close())

test('exports through the Save dialog of the system, which may be cancelled', async () => {
  const { page } = desktop
  const bench = workbench(page)
  await bench.createTopic('saved', 1)
  await bench.produce('saved', { key: 'A-1', value: 'first order' })
  await bench.openMessages('saved')
  const path = join(desktop.dataFolder, 'chosen.jsonl')
  writeFileSync(path, 'replaced')
  await desktop.inMain(({ dialog }, filePath) => {
    dialog.showSaveDialog = () => {
      const canceled = process.env['WAS_CANCELLED'] === undefined
      process.env['WAS_CANCELLED'] = 'yes'
      return Promise.resolve({ canceled, filePath: canceled ? '' : filePath })
    }
  }, path)
  await page.getByRole('button', { name: 'Export and import' }).click()
  await page.getByRole('menuitem', { name: 'Export…' }).click()
  const dialog = page.getByRole('dialog', { name: 'Export saved' })
  await dialog.getByRole('button', { name: 'Export…' }).click()
  await expect.poll(() => desktop.inMain(() => process.env['WAS_CANCELLED'])).toBe('yes')
  await expect(dialog.getByRole('textbox', { name: 'File' })).toHaveCount(0)
  await dialog.getByRole('button', { name: 'Export…' }).click()
  await expect(dialog.getByLabel('Written to')).toHaveText(path)
  expect(readFileSync(path, 'utf8')).toContain('first order')

  // The next dialog opens in the folder that was used last.
  await desktop.inMain(({ dialog }) => {
    dialog.showSaveDialog = (...args: unknown[]) => {
      process.env['SAVE_PATH'] = (args.at(-1) as Electron.SaveDialogOptions).defaultPath
      return Promise.resolve({ canceled: true, filePath: '' })
    }
  })
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'Export and import' }).click()
  await page.getByRole('menuitem', { name: 'Export…' }).click()
  await page.getByRole('dialog', { name: 'Export saved' }).getByRole('button', { name: 'Export…' }).click()
  await expect.poll(async () => dirname((await desktop.inMain(() => process.env['SAVE_PATH'])) ?? '')).toBe(desktop.dataFolder)
})
