import { describe } from 'vitest'
import { testShareWorkers } from '../../helpers/checks/share-workers.ts'
import { program, pythonPath } from './python.ts'

// It can neither renew nor limit the records of a fetch, so it accepts the record that asks for a renewal.
describe('the share consumer of librdkafka', () => {
  testShareWorkers(() => [pythonPath, program('share_worker.py')], { hasRecordLimit: false })
})
