// Covers: src-renderer/features/storage/ src-renderer/features/transactions/
import { expect, test } from '@playwright/test'
import { unpackRecording } from '../../helpers/data/recorded-directories.ts'
import { removeDataFolder, startServe } from '../../helpers/app/serve-process.ts'
import { goTo, openWorkbench, recordRows } from '../../helpers/app/browser-workbench.ts'

test('shows an opened directory of Apache Kafka as files, with what happened while its broker ran', async ({ page }) => {
  const recording = unpackRecording('kafka')
  const serve = await startServe({ open: recording.killed, args: ['--ui-port', '0'] })
  try {
    await openWorkbench(page, serve.workbench)
    const tree = page.getByRole('tree')
    await expect(page.getByText('Files without a broker', { exact: true })).toBeVisible()
    await expect(page.getByRole('contentinfo', { name: 'Status' })).toContainText('files without a broker')
    await expect(page.getByText('log-directory:9092')).toHaveCount(0)
    await goTo(page, 'Cluster', 'Transactions')
    await expect(page.getByRole('button', { name: /^writer: \d+ transactions/ })).toBeVisible()
    await tree.getByText('orders', { exact: true }).click()
    await expect(recordRows(page).nth(5)).toBeVisible()
  } finally {
    await serve.stop()
    removeDataFolder(serve.dataFolder)
    recording.remove()
  }
})
