// Records the log directories in test/fixtures/log-directories again: `node test/recording/run.mjs brokerbench|kafka`. `dumps` records
// only what Kafka's dump tool prints for them.
import { runTool } from '../helpers/project/run-tool.mjs'

process.exit(await runTool('test/recording/record.ts', process.argv.slice(2)))
