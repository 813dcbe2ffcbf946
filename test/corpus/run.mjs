// Runs command.ts: `npm run corpus -- [--record | --live] [--verbose] [NAME...]`.
import { runTool } from '../helpers/project/run-tool.mjs'

process.exit(await runTool('test/corpus/command.ts', process.argv.slice(2)))
