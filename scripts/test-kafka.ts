// npm run test:kafka: runs Apache Kafka's own integration tests on Ottla. `--help` lists the options.
import { main } from '../test/kafka/main.ts';

process.exitCode = await main(process.argv.slice(2));
