import { describe } from 'vitest'
import { busyOverrides } from '../../helpers/checks/everyday-work/busy-cluster.ts'
import { testEverydayWork } from '../../helpers/checks/everyday-work/tasks.ts'
import { startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'

describe('everyday work succeeds on a busy Apache Kafka', () => {
  testEverydayWork(() => startApacheKafka(1, { overrides: busyOverrides }))
})
