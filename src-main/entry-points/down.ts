import { down } from '../cli/own/project/down.ts'
import { runProjectCommand } from '../cli/own/project/project-process.ts'

await runProjectCommand(() => down(process.argv.slice(2)))
