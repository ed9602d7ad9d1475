// A service that stores an order through the manual's recipe. It has no handler for uncaught errors.
import { createServer } from 'node:http';
import { transaction } from '../../../../compose/examples/drivers/db.mjs';

await transaction((client) => client.query('CREATE TABLE IF NOT EXISTS orders (name text)'));
createServer((request, response) => {
  const name = request.url.split('/').at(-1);
  transaction((client) => client.query('INSERT INTO orders VALUES ($1)', [name])).then(
    () => response.writeHead(201).end(),
    () => response.writeHead(500).end(),
  );
}).listen(Number(process.env.PORT), '127.0.0.1');
