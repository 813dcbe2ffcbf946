import { describe } from 'vitest'
import { testShareWorkers } from '../../helpers/checks/share-workers.ts'
import { findFranzGo } from '../../setup/requirements.mjs'

const { path, reason } = findFranzGo(() => undefined)
if (path === undefined) throw new Error(reason)

describe('the share consumer of franz-go', () => {
  testShareWorkers(() => [path], { hasRecordLimit: true })
})
