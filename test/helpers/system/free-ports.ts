export { freePortRun, freePorts } from './free-ports.mjs'
