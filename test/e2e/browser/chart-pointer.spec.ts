import { expect, type Page } from '@playwright/test'
import type { ToWindow } from '../../../src-main/contract/messages.ts'
import type { Finding, Verdict } from '../../../src-main/contract/views/findings.ts'
import { commitOffsets, createTestKafka, createTopics } from '../../helpers/clients/kafkajs-client.ts'
import { test } from '../../helpers/app/shared-serve.ts'
import { goTo, openWorkbench, workbench } from '../../helpers/app/browser-workbench.ts'

const topic = 'crates'
const group = 'porters'

test.beforeAll(async ({ serve }) => {
  const kafka = createTestKafka(serve.bootstrap, { clientId: 'spec' })
  const admin = kafka.admin()
  const producer = kafka.producer()
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, numPartitions: 1, replicationFactor: 1 }])
  await producer.send({ topic, messages: [{ value: 'first' }, { value: 'second' }] })
  await commitOffsets(kafka, group, topic, [{ partition: 0, offset: '1' }])
  await Promise.all([admin.disconnect(), producer.disconnect()])
})

const finding: Finding = {
  id: 'member-stuck',
  key: 'member-stuck porters',
  level: 'problem',
  clients: [],
  groups: [group],
  topics: [topic],
  sentence: 'porters is stuck on 1 partition.',
  evidence: 'No commits for 47 s, and 1 record is waiting.',
  cure: 'Check whether the application is blocked.',
  lines: [],
  cost: null,
  sinceMs: null,
  about: { kind: 'group', group },
}
const healthy: Verdict = { tone: 'good', main: 'All is well.', rest: '', finding: null }
const stuck: Verdict = { tone: 'bad', main: finding.sentence, rest: finding.evidence, finding }

/** Replaces every diagnosis on its way to the page, so that the test decides when a finding appears. */
async function stubDiagnoses(page: Page): Promise<(verdict: Verdict) => void> {
  let verdict = healthy
  // An unchanged diagnosis is not sent again, so the test repeats the last item of each stream.
  const repeatByStream = new Map<number, () => void>()
  const replace = (_key: string, value: unknown): unknown => {
    if (typeof value !== 'object' || value === null || !('verdict' in value && 'findings' in value)) return value
    const findings = verdict.finding === null ? [] : [verdict.finding]
    return { ...value, verdict, findings, keys: undefined, alarmCount: findings.length, adviceCount: 0 }
  }
  await page.routeWebSocket('**/bridge', socket => {
    socket.connectToServer().onMessage(message => {
      const forward = () => socket.send(JSON.stringify(JSON.parse(String(message), replace)))
      const parsed = JSON.parse(String(message)) as ToWindow
      if (parsed.kind === 'item' && String(message).includes('"alarmCount"')) repeatByStream.set(parsed.id, forward)
      forward()
    })
  })
  return next => {
    verdict = next
    for (const repeat of repeatByStream.values()) repeat()
  }
}

const pages: Readonly<Record<string, (page: Page) => Promise<void>>> = {
  "a group's page": page => workbench(page).openGroup(group),
  Lag: page => goTo(page, 'Lag'),
  Overview: page => goTo(page, 'Overview'),
}

test('a finding moves a chart only after the pointer has left it', async ({ page, serve }) => {
  const setVerdict = await stubDiagnoses(page)
  await openWorkbench(page, serve.workbench)
  for (const [name, open] of Object.entries(pages))
    await test.step(name, async () => {
      await open(page)
      const panel = page.getByRole('tabpanel')
      const chart = panel.locator('[aria-roledescription=chart]').first()
      const readTop = async () => (await chart.boundingBox())?.y ?? Number.NaN
      // This page may get its diagnosis from another stream, which still has the finding of the previous step.
      await expect(chart).toBeVisible()
      await expect(panel.getByRole('heading', { name: finding.sentence })).toBeHidden()
      await chart.hover()
      const topPx = await readTop()

      setVerdict(stuck)
      await expect(panel.getByRole('heading', { name: finding.sentence })).toBeInViewport()
      expect(await readTop()).toBe(topPx)

      await page.mouse.move(0, 0)
      await expect.poll(readTop).toBeGreaterThan(topPx)

      setVerdict(healthy)
      await expect(panel.getByRole('heading', { name: finding.sentence })).toBeHidden()
    })
})
