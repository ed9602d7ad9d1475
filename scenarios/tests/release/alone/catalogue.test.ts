import { listCatalogue } from '../../support/catalogue.js';
import { describeCatalogue } from '../../support/run-scenarios.js';

describeCatalogue(await listCatalogue('default topology'));
