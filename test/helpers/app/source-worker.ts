import { parentPort } from '../../../src-main/api/workers/parent-port.ts'
import { serveWorker } from '../../../src-main/api/workers/serve-worker.ts'

/** Entry of a worker process that a test builds from the sources. */
serveWorker(parentPort())
