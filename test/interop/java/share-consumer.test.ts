import { join } from 'node:path'
import { afterAll, beforeAll, describe } from 'vitest'
import { apacheKafkaMissing } from '../../helpers/clusters/apache-kafka.ts'
import { testShareWorkers } from '../../helpers/checks/share-workers.ts'
import { compileJava } from '../../helpers/clients/kafka-jars.mjs'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`share-consumer: ${missing}; its share consumer is not tried\n`)

describe.runIf(missing === undefined)("Kafka's own share consumer", () => {
  let program: ReturnType<typeof compileJava>
  beforeAll(() => {
    program = compileJava(join(import.meta.dirname, 'share-groups', 'ShareWorker.java'), 'ShareWorker')
  })
  afterAll(() => program.remove())
  testShareWorkers(() => ['java', ...program.javaArguments], { hasRecordLimit: true })
})
