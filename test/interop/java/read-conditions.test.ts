import { afterAll, beforeAll, describe, it } from 'vitest'
import { type ApacheKafka, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { conditions, expectRightViews } from '../../helpers/checks/read-table/table.ts'

describe('on Apache Kafka, every view of records equals a model, or names exactly what it misses', () => {
  let kafka: ApacheKafka
  beforeAll(async () => {
    kafka = await startApacheKafka(3)
  })
  afterAll(() => kafka?.close())

  it.for(Object.keys(conditions) as (keyof typeof conditions)[])('%s', name =>
    expectRightViews({ bootstrap: kafka.bootstrap, killBroker3: () => kafka.kill(3) }, name),
  )
})
