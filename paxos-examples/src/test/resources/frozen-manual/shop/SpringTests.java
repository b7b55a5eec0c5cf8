package shop;

import org.springframework.test.context.TestContextManager;

public class SpringTests {
    public static void main(String[] args) throws Exception {
        prepare(new ShopTest()).aChangeIsVisible();
        prepare(new WebTest()).theReplyIsJson();
        new StockTest().stockSurvivesTheLossOfTheLeader();
        System.exit(0);
    }

    static <T> T prepare(T test) throws Exception {
        new TestContextManager(test.getClass()).prepareTestInstance(test);
        return test;
    }
}
