import { expect } from '@playwright/test'
import { forgetSettings, test } from '../../helpers/app/shared-serve.ts'
import { openWorkbench } from '../../helpers/app/browser-workbench.ts'

test('predicts, runs and changes an experiment with the keyboard', async ({ page, serve }) => {
  await forgetSettings(serve)
  // Steps are then shown as soon as they come.
  await page.emulateMedia({ reducedMotion: 'reduce' })
  await openWorkbench(page, serve.workbench)
  await page.getByRole('button', { name: 'Labs' }).press('Enter')
  await expect(page.getByRole('region', { name: 'Labs', exact: true })).toContainText('See how Kafka works')
  await page.getByRole('button', { name: /^Does a retry store a record twice/ }).press('Enter')

  await page.getByRole('button', { name: 'One', exact: true }).press('Enter')
  await expect(page.getByText('You were right.')).toBeVisible()
  await expect(page.getByRole('row', { name: 'Result: With idempotence' })).toContainText('Payment 2 is in the log once')

  const steps = page.getByRole('region', { name: 'What happened: With idempotence' }).getByRole('button')
  await steps.last().press('ArrowLeft')
  await expect(steps.nth(-2)).toBeFocused()
  await page.getByRole('button', { name: 'batch', exact: true }).press('Enter')
  await expect(page.getByRole('dialog', { name: 'batch' })).toContainText('stored together')
  await page.keyboard.press('Escape')

  const tabs = page.getByRole('navigation', { name: 'Open tabs' })
  await page.getByRole('button', { name: 'Payment 2', exact: true }).press('Enter')
  await page
    .getByRole('button', { name: /^Log of broker/ })
    .first()
    .press('Enter')
  await expect(page.getByRole('main')).toContainText('Temporary: deleted when the lab starts over')
  await expect(page.getByRole('tabpanel')).toContainText('Payment 2')

  await tabs.getByRole('button', { name: 'Labs', exact: true }).click()
  await page.getByRole('button', { name: 'Run all settings' }).press('Enter')
  await expect(page.getByRole('row', { name: 'Result: Without idempotence' })).toContainText('in the log twice')
  await expect(page.getByRole('row', { name: 'Result: With idempotence' })).toContainText('in the log once')
  await expect(page.getByRole('region', { name: 'Why' })).toContainText('treats the repeated payment as a new one')
  await page.getByRole('row', { name: 'Result: With idempotence' }).getByRole('button', { name: 'Payment 2' }).press('Enter')
  await expect(page.getByRole('dialog')).toContainText(/deleted.*partition 0, offset 1.*sequence number 1/)
  await page.keyboard.press('Escape')

  await tabs
    .getByRole('button', { name: /^payments/ })
    .last()
    .click()
  await expect(page.getByRole('tabpanel')).toContainText('The lab has started over')
  await page.getByRole('button', { name: 'Back to Labs' }).press('Enter')

  await page.getByRole('button', { name: 'Next: Does a retry change the order?' }).press('Enter')
  await page.getByRole('button', { name: 'All labs' }).press('Enter')
  await expect(page.getByRole('button', { name: /^done ?Does a retry store a record twice/ })).toBeVisible()
  // The next question can be answered in the list.
  await page.getByRole('group', { name: 'What do you expect?' }).getByRole('button').first().press('Enter')
  await expect(page.getByText(/^You were right\.|^Not this time\./)).toBeVisible()

  await test.step('the palette opens a lab by its question', async () => {
    await page.keyboard.press('Control+k')
    await page.getByRole('dialog').getByRole('combobox').fill('why is kafka fast')
    await expect(page.getByRole('option', { selected: true })).toHaveText('Why is Kafka fast?')
    await page.keyboard.press('Enter')
    await expect(page.getByRole('tabpanel')).toContainText('to one partition, all at once.')
  })
})

test('the producer lab shows what a setting does, and one record at every stage', async ({ page, serve }) => {
  await forgetSettings(serve)
  await openWorkbench(page, serve.workbench)
  await page.getByRole('button', { name: 'Labs' }).press('Enter')
  await page.getByRole('button', { name: /^Producer lab/ }).press('Enter')
  const records = page.getByRole('group', { name: 'Records', exact: true })
  await expect(records).toContainText(/\d\/s/)

  await page.getByRole('radio', { name: 'zstd' }).press('Space')
  const wire = page.getByRole('group', { name: 'On the wire' })
  await expect(wire).toContainText(/\D[1-8]?\d% of the bytes/)

  const latency = page.getByRole('group', { name: 'Time from send() to the acknowledgement' })
  await expect(latency.locator('[data-line="p99"] path')).toHaveAttribute('d', /L/)

  await page.getByRole('button', { name: 'Follow one record' }).press('Enter')
  const steps = page.getByRole('region', { name: 'One record' })
  await expect(steps.getByRole('button', { name: /^Brokers ?\d/ })).toBeVisible()
  for (let step = 0; step < 3; step++) await page.keyboard.press('ArrowRight')
  await expect(steps).toContainText(/murmur2\("customer-\d+"\) = -?\d+/)
  await page.keyboard.press('Escape')
  await expect(records).toBeVisible()
})
