import { expect } from '@playwright/test'
import { commitOffsets, createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { goTo, inspector, openWorkbench, recordRows } from '../../helpers/app/browser-workbench.ts'

test.use({ brokers: 3 })

const [topic, writer, group] = ['mapped-parcels', 'mapped-<b>scanner</b>', 'mapped-sorting']

test('leads from the map to a topic, whose records name their author and the groups past them', async ({ page, serve }) => {
  const kafka = createTestKafka(serve.bootstrap, { clientId: writer })
  const [admin, producer] = [kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 1, replicationFactor: 3 }])

  await openWorkbench(page, serve.workbench)
  await goTo(page, 'Clients')
  // The page is opened first, because a finding about acks covers only recent requests.
  await producer.send({ topic, acks: 1, messages: ['first', 'second', 'third'].map(value => ({ value })) })
  await page.getByRole('searchbox', { name: 'Find an application or topic' }).fill('mapped-')
  const box = (side: string, name: string) => page.getByRole('region', { name: side }).getByRole('button', { name })
  await expect(box('Producers', `about ${writer}`)).toHaveAttribute('title', /uses acks=1/)
  await commitOffsets(createTestKafka(serve.bootstrap), group, topic, [{ partition: 0, offset: '1' }])
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await expect(box('Consumers', group)).toHaveAccessibleDescription(new RegExp(`${group} reads ${topic}, .*lag 2`))

  await box('Topics', topic).press('Enter')
  await recordRows(page).filter({ hasText: 'first' }).click()
  await expect(inspector(page)).toContainText(`Producer${writer}, in a batch of 3Committed by${group}`)
  await recordRows(page).filter({ hasText: 'second' }).click()
  await expect(inspector(page)).toContainText(`in a batch of 3Not committed by${group}`)
  await page.getByRole('tab', { name: 'Groups' }).click()
  await expect(page.getByText(/^Produced by/)).toContainText(writer)
})
