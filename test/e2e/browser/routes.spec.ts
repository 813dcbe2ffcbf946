import { expect } from '@playwright/test'
import { startProxiedBroker } from '../../helpers/clusters/proxied-broker.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { openWorkbench } from '../../helpers/app/browser-workbench.ts'

test('offers address mappings for a cluster behind Docker, and opens its topics with one click', async ({ page, serve }) => {
  const broker = await startProxiedBroker({
    requiresPassword: () => false,
    properties: { 'advertised.listeners': 'PLAINTEXT://127.0.0.1:1' },
  })
  try {
    await openWorkbench(page, serve.workbench)
    await page.evaluate(() => location.assign('#/connections'))
    await page.getByRole('button', { name: 'Add connection' }).click()
    const dialog = page.getByRole('dialog', { name: 'Add connection' })
    await dialog.getByLabel('Bootstrap servers').fill(broker.bootstrap)
    await dialog.getByText('More options').click()
    await dialog.getByText('Behind Docker, SSH').click()
    await dialog.getByLabel('Address mappings').fill('kafka')
    await dialog.getByRole('button', { name: 'Test' }).click()
    await expect(dialog.getByText('kafka is not ADVERTISED=REACHABLE')).toBeVisible()
    await dialog.getByLabel('Address mappings').fill('')
    await dialog.getByRole('button', { name: 'Add connection' }).click()
    await expect(dialog.getByText(`127.0.0.1:1 → ${broker.bootstrap}`)).toBeVisible()
    await dialog.getByRole('button', { name: 'Apply mappings and open topics' }).click()
    await expect(page).toHaveURL(/topics/)

    await page.evaluate(() => location.assign('#/connections'))
    await page.getByRole('button', { name: `Edit ${broker.bootstrap}` }).click()
    await expect(page.getByLabel('Address mappings')).toHaveValue(`127.0.0.1:1=${broker.bootstrap}`)
    await page.getByRole('dialog').getByRole('button', { name: 'Test' }).click()
    await expect(page.getByText('The connection works.')).toBeVisible()
  } finally {
    await broker.close()
  }
})
