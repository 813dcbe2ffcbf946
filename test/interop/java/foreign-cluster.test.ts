import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type ApacheKafka, apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../../helpers/app/workbench-in-process.ts'
import { walkSampleShop, walkSearchAndGroups, walkTopicsAndRecords } from '../../helpers/app/workbench-walk.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) console.log(`foreign-cluster: not run, ${missing}`)

/** `brokerbench open HOST:PORT` on a real Apache Kafka: the same use cases as on the local cluster. */
describe.runIf(missing === undefined)('a foreign cluster', () => {
  let kafka: ApacheKafka | undefined
  let workbench: WorkbenchInProcess
  beforeAll(async () => {
    kafka = await startApacheKafka(1)
    workbench = openWorkbenchOn(kafka.bootstrap)
  })
  afterAll(async () => {
    await workbench?.close()
    kafka?.close()
  })

  it('is described as what it is', async () => {
    const { call, connection } = workbench
    const overview = await call('cluster.overview', { connection })
    expect(overview).toMatchObject({ controllerId: 1, missing: [], brokers: [{ brokerId: 1, up: true, isController: true }] })
    const { features, missing: silent } = await call('cluster.features', { connection })
    expect(silent).toEqual([])
    expect(features[0]).toMatchObject({ name: 'metadata.version', supported: { min: { level: 7, name: '3.3-IV3' } } })
    expect(features[0]?.finalized.name).toBe(features[0]?.supported?.max.name)
    const steps = await call('connections.test', { bootstrap: [...(kafka?.bootstrap.split(',') ?? [])] })
    expect(steps.filter(step => step.state === 'failed')).toEqual([])
  })

  it('is read-only until that is switched off; then topics, pages, seeks and single records work as on the local cluster', async () => {
    await walkTopicsAndRecords(workbench, kafka?.bootstrap ?? '')
  })

  it('can be searched, exported and imported; groups can be reset and restored', async () => {
    await walkSearchAndGroups(workbench, kafka?.bootstrap ?? '')
  })

  it('runs the sample shop and shows its lag', async () => {
    await walkSampleShop(workbench)
  })
})
