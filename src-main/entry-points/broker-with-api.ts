import { parseBrokerOptions } from '../cli/own/program-options.ts'
import { serveImageCluster } from '../cli/own/serve-image-cluster.ts'

// The container image runs this instead of `broker` for the workbench and for the HTTP API.
await serveImageCluster(import.meta.dirname, parseBrokerOptions(process.argv.slice(2)))
