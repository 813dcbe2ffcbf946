import { it, onTestFinished } from 'vitest'
import { runConnectOperations } from '../helpers/checks/connect-operations.ts'
import { recordedWorker } from '../helpers/data/recorded-connect.ts'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'

it('manages connectors against the recorded responses of a Kafka Connect worker, and stores no secret', async () => {
  const worker = await recordedWorker()
  onTestFinished(() => worker.close())
  // None of these calls needs a broker.
  const workbench = openWorkbenchOn(new URL(worker.url).host)
  onTestFinished(() => workbench.close())
  await runConnectOperations({ workbench, worker, patienceMs: 50_000 })
})
