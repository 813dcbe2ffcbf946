import { runProjectCommand } from '../cli/own/project/project-process.ts'
import { up } from '../cli/own/project/up.ts'

await runProjectCommand(() => up(import.meta.dirname, process.argv.slice(2)))
